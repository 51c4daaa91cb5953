import { expect, test } from 'vitest';
import { latticeOf } from '../../../src/check/pipeline/hierarchy.js';
import { isolationCheckers as levels } from '../../../src/check/transaction/checkers.js';
import type { History } from '../../../src/history/operation.js';
import { type Draft, makeHistory } from '../make-history.js';
import { type Step, txn } from './random-histories.js';

const settings = { minEvidence: 0, maxAnomalies: 20 };
const kindsOf = (history: History): readonly string[] => [
  ...new Set(levels.flatMap((level) => level.check(history, settings).anomalies.map(({ kind }) => kind))),
];
/** Returns the weakest levels that a history violates. */
const brokenIn = (history: History): readonly string[] =>
  latticeOf(levels.map((level) => level.check(history, settings))).weakestBroken;

const a = (key: string, value: number): Step => ['append', key, value];
const r = (key: string, ...value: readonly number[]): Step => ['r', key, value];

const failed = (draft: Draft): Draft => ({ ...draft, input: draft.value, type: 'fail' });

test.each<[kind: string, weakest: string, drafts: readonly Draft[]]>([
  [
    'write-cycle',
    'read-uncommitted',
    [
      txn(0, 0, 9, a('x', 1), a('y', 1)),
      txn(1, 0, 9, a('x', 2), a('y', 2)),
      txn(2, 0, 9, r('x', 1, 2), r('y', 2, 1)),
    ],
  ],
  ['garbage-read', 'read-uncommitted', [txn(0, 0, 9, r('x', 1))]],
  ['repeated-element', 'read-uncommitted', [txn(0, 0, 9, a('x', 1)), txn(1, 0, 9, r('x', 1, 1))]],
  ['aborted-read', 'read-committed', [failed(txn(0, 0, 9, a('x', 1))), txn(1, 0, 9, r('x', 1))]],
  [
    'dirty-update',
    'read-committed',
    [failed(txn(0, 0, 9, a('x', 1))), txn(1, 0, 9, a('x', 2)), txn(2, 0, 9, r('x', 1, 2))],
  ],
  [
    'circular-information',
    'read-committed',
    [txn(0, 0, 9, a('x', 1), r('y', 1)), txn(1, 0, 9, a('y', 1), r('x', 1))],
  ],
  [
    'intermediate-read',
    'read-committed',
    [txn(0, 0, 9, a('x', 1), a('x', 2)), txn(1, 0, 9, r('x', 1)), txn(2, 0, 9, r('x', 1, 2))],
  ],
  [
    'incompatible-order',
    'read-uncommitted',
    [txn(0, 0, 9, a('x', 1)), txn(1, 0, 9, a('x', 2)), txn(2, 0, 9, r('x', 1)), txn(3, 0, 9, r('x', 2))],
  ],
  ['future-read', 'read-uncommitted', [txn(0, 0, 9, r('x', 1), a('x', 1)), txn(1, 0, 9, r('x', 1))]],
  ['internal-inconsistency', 'read-uncommitted', [txn(0, 0, 9, a('x', 1), r('x'))]],
  ['non-repeatable-read', 'read-atomic', [txn(0, 0, 9, a('x', 1)), txn(1, 0, 9, r('x'), r('x', 1))]],
  [
    'reordered-appends',
    'read-uncommitted',
    [txn(0, 0, 9, a('x', 1), a('x', 2)), txn(1, 0, 9, a('x', 3)), txn(2, 0, 9, r('x', 2, 1, 3))],
  ],
  [
    'circular-information',
    'read-committed',
    [txn(0, 0, 9, a('x', 1), r('x', 1, 2)), txn(1, 0, 9, a('x', 2))],
  ],
  [
    'read-skew',
    'monotonic-atomic-view',
    [txn(0, 0, 9, a('x', 1), a('y', 1)), txn(1, 0, 9, r('y', 1), r('x')), txn(2, 0, 9, r('x', 1))],
  ],
  [
    'read-skew',
    'read-atomic',
    [txn(0, 0, 9, a('x', 1), a('y', 1)), txn(1, 0, 9, r('x'), r('y', 1)), txn(2, 0, 9, r('x', 1))],
  ],
  [
    'lost-update',
    'cursor-stability',
    [txn(0, 0, 9, r('x'), a('x', 1)), txn(1, 0, 9, r('x'), a('x', 2)), txn(2, 0, 9, r('x', 1, 2))],
  ],
  [
    'read-skew',
    'transactional-causal-consistency',
    [txn(0, 0, 9, a('x', 1)), txn(1, 0, 9, r('x', 1), a('y', 1)), txn(2, 0, 9, r('x'), r('y', 1))],
  ],
  [
    'write-conflict',
    'parallel-snapshot-isolation',
    [
      txn(0, 0, 9, a('x', 1), a('y', 1)),
      txn(1, 0, 9, r('x'), a('y', 2)),
      txn(2, 0, 9, r('y', 1, 2)),
      txn(3, 0, 9, r('x', 1)),
    ],
  ],
  [
    'transaction-fork',
    'prefix-consistency',
    [
      txn(0, 0, 9, a('x', 1)),
      txn(1, 0, 9, a('y', 1)),
      txn(2, 0, 9, r('x', 1), r('y')),
      txn(3, 0, 9, r('y', 1), r('x')),
    ],
  ],
  ['write-skew', 'repeatable-read', [txn(0, 0, 9, r('x'), a('y', 1)), txn(1, 0, 9, r('y'), a('x', 1))]],
  [
    'write-cycle-in-session',
    'strong-session-read-uncommitted',
    [txn(0, 0, 1, a('x', 1)), txn(0, 2, 9, a('x', 2)), txn(1, 0, 9, r('x', 2, 1))],
  ],
  [
    'circular-information-in-session',
    'strong-session-read-committed',
    [txn(0, 0, 1, r('x', 1)), txn(0, 2, 9, a('x', 1))],
  ],
  [
    'read-skew-in-session',
    'strong-session-monotonic-atomic-view',
    [txn(0, 0, 1, a('x', 1)), txn(0, 2, 9, r('x'))],
  ],
  [
    'transaction-fork-in-session',
    'strong-session-prefix-consistency',
    [txn(0, 0, 1, a('x', 1)), txn(0, 2, 9, r('y')), txn(1, 0, 1, a('y', 1)), txn(1, 2, 9, r('x'))],
  ],
  [
    'write-skew-in-session',
    'strong-session-repeatable-read',
    [txn(0, 0, 1, a('y', 1)), txn(0, 2, 9, r('x')), txn(1, 0, 9, r('y'), a('x', 1))],
  ],
  [
    'write-cycle-in-time',
    'strong-read-uncommitted',
    [txn(0, 0, 1, a('x', 1)), txn(1, 2, 9, a('x', 2)), txn(2, 0, 9, r('x', 2, 1))],
  ],
  [
    'circular-information-in-time',
    'strong-read-committed',
    [txn(0, 0, 1, r('x', 1)), txn(1, 2, 9, a('x', 1))],
  ],
  ['read-skew-in-time', 'strong-monotonic-atomic-view', [txn(0, 0, 1, a('x', 1)), txn(1, 2, 9, r('x'))]],
  [
    'transaction-fork-in-time',
    'strong-prefix-consistency',
    [txn(0, 0, 1, a('x', 1)), txn(1, 2, 9, r('y')), txn(2, 0, 9, a('y', 1)), txn(3, 0, 9, r('y', 1), r('x'))],
  ],
  [
    'write-skew-in-time',
    'strong-repeatable-read',
    [txn(0, 0, 1, a('y', 1)), txn(1, 2, 9, r('x')), txn(2, 0, 9, r('y'), a('x', 1))],
  ],
])('%s: the weakest level that the smallest example violates is %s', (kind, weakest, drafts) => {
  const history = makeHistory(...drafts);
  expect(kindsOf(history)).toContain(kind);
  expect(brokenIn(history)).toContain(weakest);
});

const w = (key: string, value: number): Step => ['w', key, value];
const see = (key: string, value: number): Step => ['r', key, value];

test.each<[kind: string, drafts: readonly Draft[]]>([
  // No read reveals which write came first.
  [
    'read-skew',
    [
      txn(0, 0, 9, w('x', 3), w('y', 3)),
      txn(1, 0, 9, w('x', 4), w('y', 4)),
      txn(2, 0, 9, see('x', 3), see('y', 4)),
    ],
  ],
  [
    'read-skew-in-session',
    [
      ...[txn(0, 0, 1, w('x', 1)), txn(1, 0, 1, w('x', 2))],
      ...[txn(0, 2, 3, see('x', 2)), txn(1, 2, 3, see('x', 1))],
    ],
  ],
])('registers whose version order was not observed: %s', (kind, drafts) => {
  const kinds = kindsOf(makeHistory(...drafts));
  expect(kinds).toContain(kind);
  expect(kinds).not.toContain('write-cycle');
  expect(kinds).not.toContain('write-cycle-in-session');
});
