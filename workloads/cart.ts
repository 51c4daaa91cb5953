import fc from 'fast-check';
import type { Workload } from 'splitbrain';
import { z } from 'zod';
import { drawKey } from './draw-key.js';

type CartOptions = {
  readonly keys: number;
  readonly reads: number;
  readonly removals: number;
};

/**
 * Shopping carts that users fill on several devices: they put items in, and take some of their own out again, often at
 * another node (DeCandia and others, "Dynamo", SOSP 2007, section 4.4).
 */
export const cart: Workload<CartOptions> = {
  name: 'cart',
  summary: 'shopping carts into which items are put, some of which are taken out again',
  options: z.strictObject({
    keys: z.int().min(1).max(1000).default(5).describe('number of carts'),
    reads: z.number().min(0).max(1).default(0.3).describe('share of reads among the operations'),
    removals: z.number().min(0).max(1).default(0.5).describe('share of items that are taken out again'),
  }),
  operations: ['read', 'add', 'remove', 'inspect'],
  guarantees: ['convergence', 'liveness', 'set-full', 'set-total'],
  step: ({ client, nodeCount, keys, options }) =>
    fc
      .record({
        key: drawKey(keys, 0),
        isRead: fc.nat({ max: 999 }).map((part) => part < options.reads * 1000),
        isRemoved: fc.nat({ max: 999 }).map((part) => part < options.removals * 1000),
        afterMs: fc.integer({ min: 0, max: 300 }),
        elsewhere: fc.nat({ max: nodeCount - 1 }),
      })
      .map(({ key, isRead, isRemoved, afterMs, elsewhere }) => {
        const at = { key, node: client % nodeCount };
        if (isRead) return { ...at, f: 'read' };
        let item = 0;
        return [
          { ...at, f: 'add', value: (unique: number) => (item = unique) },
          ...(isRemoved ? [{ key, node: elsewhere, f: 'remove', value: () => item, afterMs }] : []),
        ];
      }),
};
