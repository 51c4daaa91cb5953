import fc from 'fast-check';
import type { Workload } from 'splitbrain';
import { z } from 'zod';

/** Clients send texts, which nodes must return. */
export const echo: Workload<object> = {
  name: 'echo',
  summary: 'texts that nodes must repeat (Maelstrom)',
  options: z.strictObject({}),
  operations: ['echo'],
  guarantees: ['echo'],
  final: [],
  quiescenceMs: 0,
  step: ({ client, nodeCount }) =>
    fc.constant({ f: 'echo', node: client % nodeCount, value: (unique: number) => `Please echo ${unique}` }),
};
