import fc from 'fast-check';
import type { Workload } from 'splitbrain';
import { z } from 'zod';

type PairOptions = { readonly keys: number; readonly reads: number };

/** Users write two records that belong together, such as both sides of a transfer, and read both. */
export const pairs: Workload<PairOptions> = {
  name: 'pairs',
  summary: 'pairs of records that are written together and read together',
  options: z.strictObject({
    keys: z.int().min(1).max(1000).default(5).describe('number of pairs'),
    reads: z.number().min(0).max(1).default(0.4).describe('share of reads among the operations'),
  }),
  operations: ['multi-read', 'multi-write', 'inspect'],
  guarantees: ['convergence', 'liveness'],
  keyNames: (plain) => plain.flatMap((name) => [`${name}/from`, `${name}/to`]),
  final: [{ f: 'inspect', each: 'node' }],
  step: ({ client, nodeCount, keys, options }) =>
    fc
      .record({
        pair: fc.nat({ max: keys.length / 2 - 1 }),
        isRead: fc.nat({ max: 999 }).map((part) => part < options.reads * 1000),
        isTurned: fc.boolean(),
      })
      .map(({ pair, isRead, isTurned }) => {
        const both = [keys[2 * pair] as string, keys[2 * pair + 1] as string];
        const order = isTurned ? [...both].reverse() : both;
        return {
          f: isRead ? 'multi-read' : 'multi-write',
          node: client % nodeCount,
          value: (unique: number) => Object.fromEntries(order.map((key) => [key, isRead ? null : unique])),
        };
      }),
};
