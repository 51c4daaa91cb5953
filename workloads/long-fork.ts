import fc from 'fast-check';
import type { Workload } from 'splitbrain';
import { z } from 'zod';
import { isolationGuarantees, sessionGuarantees } from './isolation-guarantees.js';
import { mixed } from './mixed.js';

type LongForkOptions = {
  readonly keys: number;
  readonly reads: number;
};

/**
 * Clients write single registers, and read several together. If two of them see two writes in different orders, the data has
 * forked.
 */
export const longFork: Workload<LongForkOptions> = {
  name: 'long-fork',
  summary: 'transactions that write one register, and others that read several together',
  options: z.strictObject({
    keys: z.int().min(2).max(100).default(4).describe('number of registers'),
    reads: z.number().min(0).max(1).default(0.5).describe('share of reads among the transactions'),
  }),
  operations: ['txn', 'inspect'],
  guarantees: ['convergence', ...isolationGuarantees],
  optionalGuarantees: sessionGuarantees,
  final: [{ f: 'inspect', each: 'node' }],
  step: ({ nodeCount, keys, options }) => {
    const node = fc.nat({ max: nodeCount - 1 });
    const read = fc
      .shuffledSubarray([...keys], { minLength: 2 })
      .map((some) => some.map((key) => ['r', key, null]));
    const write = fc.constantFrom(...keys).map((key) => (unique: number) => [['w', key, unique]]);
    const transaction = <Drawn>(value: fc.Arbitrary<Drawn>) =>
      fc.record({ f: fc.constant('txn'), node, value });
    return mixed(options.reads, transaction(read), transaction(write));
  },
};
