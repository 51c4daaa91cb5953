import fc from 'fast-check';
import type { Workload } from 'splitbrain';
import { z } from 'zod';
import { mixed } from './mixed.js';

type BankOptions = {
  readonly keys: number;
  readonly reads: number;
  readonly most: number;
};

/** Clients transfer money between accounts, and read all balances. */
export const bank: Workload<BankOptions> = {
  name: 'bank',
  summary: 'transfers between accounts, each a transaction, and reads of all balances',
  options: z.strictObject({
    keys: z.int().min(2).max(100).default(5).describe('number of accounts'),
    reads: z.number().min(0).max(1).default(0.4).describe('share of reads among the operations'),
    most: z.int().min(1).default(30).describe('largest amount of a transfer'),
  }),
  operations: ['transfer', 'multi-read', 'inspect'],
  guarantees: ['convergence', 'bank-totals'],
  final: [{ f: 'inspect', each: 'node' }],
  step: ({ nodeCount, keys, options }) => {
    const node = fc.nat({ max: nodeCount - 1 });
    const all = Object.fromEntries(keys.map((name) => [name, null]));
    const transfer = fc
      .tuple(
        fc.shuffledSubarray([...keys], { minLength: 2, maxLength: 2 }),
        fc.integer({ min: 1, max: options.most }),
      )
      .map(([[from = '', to = ''], amount]) => ({ from, to, amount }));
    return mixed(
      options.reads,
      fc.record({ f: fc.constant('multi-read'), node, value: fc.constant(all) }),
      fc.record({ f: fc.constant('transfer'), node, value: transfer }),
    );
  },
};
