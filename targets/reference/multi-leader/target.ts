import { type ReplicatedTarget, whereCheckable } from 'splitbrain';
import { bugs } from './bugs.js';
import { claims } from './claims.js';
import { connect } from './client.js';
import { options } from './options-schema.js';
import type { MultiLeaderOptions } from './options.js';
import { presets } from './presets.js';
import { start } from './replica.js';

/**
 * A store in which every node is a leader: it takes writes from its clients, answers at once, and exchanges writes with
 * the other leaders in the background. The defaults make it converge.
 */
export const multiLeader: ReplicatedTarget<MultiLeaderOptions> = {
  name: 'multi-leader',
  summary: 'every node takes writes and sends them to the others later; converges by default',
  options: () => options,
  operations: [
    ...[
      'read',
      'write',
      'delete',
      'multi-read',
      'multi-write',
      'inspect',
      'open',
      'save',
      'increment',
      'add',
      'remove',
      'append',
    ],
    ...['insert', 'look-up', 'book', 'type', 'erase'],
  ],
  bugs,
  probes: [
    'a write comes again',
    'a write waits for others',
    'an incomplete record is cut off after a crash',
  ],
  adminCommands: ['members'],
  presets,
  claims: whereCheckable(claims),
  convergenceBound: ({ retryMs }) => ({
    withinMs: 1_000 + 5 * retryMs,
    because: 'a leader waits that long before it tries again to reach another one',
  }),
  // A request that must go to the home of its key needs that node, and any node may be a home.
  quorumSize: ({ writes, reads }, nodeCount) => (writes === 'anywhere' && reads === 'local' ? 1 : nodeCount),
  start,
  module: new URL('./replica.js', import.meta.url),
  connect,
};
