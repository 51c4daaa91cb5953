import fc from 'fast-check';
import type { Workload } from 'splitbrain';
import { z } from 'zod';

/** Clients ask nodes for ids, which must all be different. */
export const uniqueIds: Workload<object> = {
  name: 'unique-ids',
  summary: 'ids that nodes make up, of which no two may be equal (Maelstrom)',
  options: z.strictObject({}),
  operations: ['generate'],
  guarantees: ['unique-ids'],
  final: [],
  quiescenceMs: 0,
  step: ({ client, nodeCount }) => fc.constant({ f: 'generate', node: client % nodeCount }),
};
