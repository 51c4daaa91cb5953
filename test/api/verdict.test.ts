import { describe, expect, test } from 'vitest';
import { defineChecker } from '../../src/api/checker.js';
import { check, type CheckOptions } from '../../src/check/pipeline/pipeline.js';
import { NOT_JOINED, PROTOCOL_VIOLATION, REPLICA_CRASH, type Value } from '../../src/history/event.js';
import type { History } from '../../src/history/operation.js';
import { pair } from '../../src/history/pair.js';
import { type Draft, eventsOf, r, w } from '../check/make-history.js';

/** Returns a history of these operations, followed by a failure of node n2. */
function withFailure(drafts: readonly Draft[], kind: string | undefined): History {
  const events = eventsOf(drafts);
  const id = `${kind}-1`;
  const values: Value[] =
    kind === undefined
      ? []
      : [
          { id, kind, nodes: ['n2'], why: 'assertion failed', what: 'sent no JSON.' },
          { id, kind, done: true },
        ];
  return pair([
    ...events,
    ...values.map((value, offset) => ({
      index: events.length + offset,
      process: 'nemesis' as const,
      type: 'info' as const,
      f: 'inject',
      value,
      time: 100,
    })),
  ]);
}

const operations: Record<string, readonly Draft[]> = {
  valid: [w(0, 'x', 1, 0, 1), r(0, 'x', 1, 3, 4)],
  stale: [w(0, 'x', 1, 0, 1), w(0, 'x', 2, 2, 3), r(0, 'x', 1, 4, 5)],
  'nothing to check': [{ ...w(0, 'x', 1, 0, 1), type: 'fail' }],
  'unknown data type': [{ ...w(0, 'x', 1, 0, 1), f: 'frobnicate' }],
  empty: [],
};

const custom = defineChecker({ guarantee: 'custom', find: () => ({ anomalies: [], checked: 1 }) });
const requests: readonly CheckOptions[] = [
  {},
  { guarantees: ['linearizability'] },
  { guarantees: ['linearizability', 'echo'] },
  { guarantees: [] },
  { minEvidence: 100 },
  { checkers: [custom] },
];

describe.each(Object.entries(operations))('causes of a history that is %s', (_, drafts) => {
  test.each([
    [REPLICA_CRASH, 'crash'],
    [NOT_JOINED, 'no-recovery'],
    [PROTOCOL_VIOLATION, 'protocol-violation'],
  ])('include the failure %s once, whatever was requested', (failure, kind) => {
    for (const request of requests) {
      const { valid, causes, reasons } = check(withFailure(drafts, failure), request);
      expect(valid).toBe(false);
      expect(causes.filter((cause) => cause.kind === kind)).toMatchObject([{ valid: false, nodes: ['n2'] }]);
      expect(reasons).toEqual(causes.map(({ text }) => text));
    }
  });

  test('explain every verdict that is not true', () => {
    for (const request of requests) {
      const { valid, causes, results } = check(withFailure(drafts, undefined), request);
      expect(causes[0]?.valid ?? true).toBe(valid);
      if (valid === true) expect(results.some(({ holds }) => holds === true)).toBe(true);
    }
  });
});
