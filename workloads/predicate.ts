import fc from 'fast-check';
import type { Workload } from 'splitbrain';
import { z } from 'zod';
import { isolationGuarantees } from './isolation-guarantees.js';

type PredicateOptions = {
  readonly keys: number;
  readonly reads: number;
  readonly removals: number;
};

/**
 * Clients insert rows, delete them later, and select all rows that fulfil a condition, such as the bookings of a room. A row that
 * is inserted after others have looked for it is a phantom.
 */
export const predicate: Workload<PredicateOptions> = {
  name: 'predicate',
  summary: 'transactions that select the rows of a group, and insert others or delete them',
  options: z.strictObject({
    keys: z.int().min(2).max(1000).default(5).describe('number of groups'),
    reads: z.number().min(0).max(1).default(0.3).describe('share of transactions that only select'),
    removals: z.number().min(0).max(1).default(0.8).describe('share of inserted rows that are deleted later'),
  }),
  operations: ['txn', 'inspect'],
  guarantees: ['convergence', ...isolationGuarantees],
  final: [{ f: 'inspect', each: 'node' }],
  step: ({ nodeCount, keys, options }) =>
    fc
      .record({
        selected: fc.subarray([...keys], { minLength: 1, maxLength: 2 }),
        changed: fc.subarray([...keys], { minLength: 1, maxLength: 2 }),
        kind: fc.nat({ max: 999 }),
        removal: fc.nat({ max: 999 }),
        node: fc.nat({ max: nodeCount - 1 }),
      })
      .map(({ selected, changed, kind, removal, node }) => {
        let first = 0;
        const selects = selected.map((group) => ['r', group, null]);
        if (kind < options.reads * 1000) return { f: 'txn', node, value: selects };
        const change = (name: string) => changed.map((group, index) => [name, group, first + index]);
        const insert = (unique: number) => {
          first = 2 * unique;
          return [...selects, ...change('add')];
        };
        const remove = () => [...selects, ...change('remove')];
        return [
          { f: 'txn', node, value: insert },
          ...(removal < options.removals * 1000
            ? [{ f: 'txn', node, value: remove, ifFound: true as const }]
            : []),
        ];
      }),
};
