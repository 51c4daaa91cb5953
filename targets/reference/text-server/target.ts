import { defaultClient, type ReplicatedTarget, whereCheckable } from 'splitbrain';
import { z } from 'zod';
import { bugs } from './bugs.js';
import { start } from './replica.js';

const because = 'the server puts all edits in one order, and each node moves its own accordingly';

/**
 * Texts that are edited on several devices at once, as in Google Docs and Etherpad: edits are shown at once where they are
 * made, and a server puts them in order (operational transformation).
 */
export const textServer: ReplicatedTarget = {
  name: 'text-server',
  summary: 'texts edited on several devices at once, whose edits a server puts in order',
  options: () => z.strictObject({}),
  operations: ['read', 'type', 'erase', 'inspect'],
  defaults: { workload: 'text' },
  bugs,
  claims: whereCheckable(() => [
    { guarantee: 'convergence', because },
    { guarantee: 'intention-preservation', because },
    { guarantee: 'liveness', because: 'a node needs no other to show an edit' },
  ]),
  quorumSize: () => 1,
  start,
  module: new URL('./replica.js', import.meta.url),
  connect: defaultClient,
};
