import type { Guarantee } from '../../../src/api/checker.js';

import type { Value } from '../../../src/history/event.js';
import type { Operation } from '../../../src/history/operation.js';
import { insert, type ObjectPlanting } from './object-plantings.js';

/**
 * A planted transaction: its steps, optionally with its process and the number of later transactions that overlap it.
 */
type Planted =
  | readonly Value[]
  | { readonly steps: readonly Value[]; readonly process?: number; readonly lasts?: number };

const isList = (planted: Planted): planted is readonly Value[] => Array.isArray(planted);

/** Inserts transactions, which are sequential by default. */
const transactions = (guarantee: Guarantee, ...inserted: readonly Planted[]): ObjectPlanting => ({
  guarantee,
  corrupt(operations, middle) {
    const lasting = new Map<Operation, number>();
    for (const [position, planted] of [...inserted.entries()].reverse()) {
      const { steps, process = 99 + position, lasts = 0 } = isList(planted) ? { steps: planted } : planted;
      insert(operations, middle, 'txn', steps, steps, process);
      lasting.set(operations[middle] as Operation, lasts);
    }
    return lasting;
  },
});

const r = (key: string, ...elements: readonly number[]): Value => ['r', key, elements];
const append = (key: string, element: number): Value => ['append', key, element];

/** Converts a history of lists to one of rows, and inserts transactions, the last one first. */
const onRows = (guarantee: Guarantee, ...inserted: readonly (readonly Value[])[]): ObjectPlanting => ({
  guarantee,
  corrupt(operations, middle) {
    // Lists that only grow are sets, too.
    const asRows = (value: Value): Value =>
      (value as readonly (readonly Value[])[]).map(
        ([f, ...rest]) => [f === 'append' ? 'add' : f, ...rest] as Value,
      );
    for (const [index, operation] of operations.entries())
      operations[index] = { ...operation, input: asRows(operation.input), output: asRows(operation.output) };
    for (const steps of inserted) insert(operations, middle, 'txn', steps, steps);
  },
});

/** Anomalies on the lists `a` and `b`, which no other transaction uses. */
export const isolationPlantings = {
  'aborted-read': {
    guarantee: 'read-committed',
    corrupt(operations, middle) {
      insert(operations, middle, 'txn', [r('a', 1)], [r('a', 1)]);
      insert(operations, middle, 'txn', [append('a', 1)], null);
      operations[middle] = { ...(operations[middle] as Operation), type: 'fail' };
    },
  },
  'garbage-read': transactions('read-committed', [r('a', 1)]),
  'repeated-element': transactions('read-committed', [append('a', 1)], [r('a', 1, 1)]),
  'intermediate-read': transactions('read-committed', [append('a', 1), append('a', 2)], [r('a', 1)]),
  'incompatible-order': transactions(
    'read-committed',
    [append('a', 1)],
    [append('a', 2)],
    [r('a', 1)],
    [r('a', 2)],
  ),
  'write-cycle': transactions(
    'read-committed',
    [append('a', 1), append('b', 1)],
    [append('a', 2), append('b', 2)],
    [r('a', 1, 2), r('b', 2, 1)],
  ),
  'circular-information': transactions(
    'read-committed',
    [append('a', 1), r('b', 1)],
    [append('b', 1), r('a', 1)],
  ),
  'internal-inconsistency': transactions('read-atomic', [append('a', 1), r('a')]),
  'reordered-appends': transactions('read-uncommitted', [append('a', 1), append('a', 2)], [r('a', 2, 1)]),
  'non-repeatable-read': onRows('read-atomic', [r('a'), ['remove', 'a', 1]], [['add', 'a', 1]]),
  'diverged-final-reads': {
    guarantee: 'transactional-convergence',
    corrupt(operations, middle) {
      for (const [process, read] of [r('a'), r('a', 1)].entries()) {
        insert(operations, middle, 'txn', [read], [read], 100 + process);
        operations[middle] = { ...(operations[middle] as Operation), final: true };
      }
      insert(operations, middle, 'txn', [append('a', 1)], [append('a', 1)]);
    },
  },
  'lost-update': transactions(
    'snapshot-isolation',
    [r('a'), append('a', 1)],
    [r('a'), append('a', 2)],
    [r('a', 1, 2)],
  ),
  'read-skew': transactions('snapshot-isolation', [append('a', 1), append('b', 1)], [r('a'), r('b', 1)]),
  'write-conflict': transactions(
    'snapshot-isolation',
    [append('a', 1), append('b', 1)],
    [r('a'), append('b', 2)],
    [r('b', 1, 2)],
  ),
  'transaction-fork': transactions(
    'snapshot-isolation',
    [append('a', 1)],
    [append('b', 1)],
    [r('a', 1), r('b')],
    [r('b', 1), r('a')],
  ),
  'write-skew': transactions('serializability', [r('a'), append('b', 1)], [r('b'), append('a', 1)]),
  phantom: onRows('serializability', [r('a'), ['add', 'a', 1]], [r('a'), ['add', 'a', 2]]),
  'dirty-update': {
    guarantee: 'read-committed',
    corrupt(operations, middle) {
      insert(operations, middle, 'txn', [r('a', 1, 2)], [r('a', 1, 2)]);
      insert(operations, middle, 'txn', [append('a', 2)], [append('a', 2)]);
      insert(operations, middle, 'txn', [append('a', 1)], null);
      operations[middle] = { ...(operations[middle] as Operation), type: 'fail' };
    },
  },
  'future-read': transactions('read-atomic', [r('a', 1), append('a', 1)], [r('a', 1)]),
  'write-cycle-in-session': transactions(
    'strong-session-read-uncommitted',
    { steps: [append('a', 1)], process: 99 },
    { steps: [append('a', 2)], process: 99 },
    [r('a', 2, 1)],
  ),
  'circular-information-in-session': transactions(
    'strong-session-read-committed',
    { steps: [r('a', 1)], process: 99 },
    { steps: [append('a', 1)], process: 99 },
  ),
  'read-skew-in-session': transactions(
    'strong-session-monotonic-atomic-view',
    { steps: [append('a', 1)], process: 99 },
    { steps: [r('a')], process: 99 },
  ),
  'transaction-fork-in-session': transactions(
    'strong-session-prefix-consistency',
    { steps: [append('a', 1)], process: 99 },
    { steps: [append('b', 1)], process: 100 },
    { steps: [r('b')], process: 99 },
    { steps: [r('a')], process: 100 },
  ),
  'write-skew-in-session': transactions(
    'strong-session-repeatable-read',
    { steps: [append('b', 1)], process: 99 },
    { steps: [r('a')], process: 99 },
    { steps: [r('b'), append('a', 1)], process: 100 },
  ),
  'write-cycle-in-time': transactions(
    'strong-read-uncommitted',
    [append('a', 1)],
    [append('a', 2)],
    [r('a', 2, 1)],
  ),
  'circular-information-in-time': transactions('strong-read-committed', [r('a', 1)], [append('a', 1)]),
  'read-skew-in-time': transactions('strong-monotonic-atomic-view', [append('a', 1)], [r('a')]),
  'transaction-fork-in-time': transactions(
    'strong-prefix-consistency',
    { steps: [append('b', 1)], lasts: 3 },
    { steps: [r('b', 1), r('a')], lasts: 2 },
    [append('a', 1)],
    [r('b')],
  ),
  'write-skew-in-time': transactions(
    'strong-repeatable-read',
    { steps: [r('b'), append('a', 1)], lasts: 2 },
    [append('b', 1)],
    [r('a')],
  ),
} satisfies Record<string, ObjectPlanting>;
