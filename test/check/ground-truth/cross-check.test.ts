import fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import type { Anomaly } from '../../../src/api/anomaly.js';
import type { CheckResult, Guarantee } from '../../../src/api/checker.js';
import { crossCheckRegisters } from '../../../src/check/ground-truth/cross-check.js';
import { weakerThan } from '../../../src/check/pipeline/hierarchy.js';
import { checkerOf } from '../../../src/check/pipeline/registry.js';
import type { GroundTruthEvent } from '../../../src/history/ground-truth.js';
import type { History } from '../../../src/history/operation.js';
import { arbitraryHistory } from '../arbitrary-history.js';
import { inspect, makeHistory, r, w } from '../make-history.js';

const settings = { minEvidence: 1, maxAnomalies: 20 };

/** Creates ground truth for values of x, in version order. */
const ordered = (...values: number[]): GroundTruthEvent[] =>
  values.map((value, index) => ({
    at: index,
    node: 'n1',
    life: 1,
    key: 'x',
    version: [index + 1],
    value,
    holds: value,
  }));

const check = (history: History, guarantee: Guarantee) => checkerOf(guarantee).check(history, settings);
const saying = (guarantee: Guarantee, holds: boolean): CheckResult => ({
  guarantee,
  holds,
  anomalies: [],
  anomalyCount: 0,
  evidence: { checked: 1, what: '' },
});

const fresh = makeHistory(w(1, 'x', 1, 0, 5), w(1, 'x', 2, 10, 15), r(2, 'x', 2, 20, 25));
const stale = makeHistory(w(1, 'x', 1, 0, 5), w(1, 'x', 2, 10, 15), r(1, 'x', 1, 20, 25));

describe('the verdict must not contradict the ground truth', () => {
  test.each(['linearizability', 'regular-register', 'read-your-writes', 'monotonic-reads', 'pram'] as const)(
    '%s is not violated if the replicas’ order proves it',
    (guarantee) => {
      expect(() =>
        crossCheckRegisters(fresh, [check(fresh, guarantee)], ordered(1, 2), weakerThan),
      ).not.toThrow();
      expect(() => crossCheckRegisters(fresh, [saying(guarantee, false)], ordered(1, 2), weakerThan)).toThrow(
        `${guarantee} is reported as violated, but`,
      );
    },
  );

  test('an order that proves nothing contradicts nothing', () => {
    expect(() =>
      crossCheckRegisters(fresh, [saying('linearizability', false)], ordered(2, 1), weakerThan),
    ).not.toThrow();
    expect(() =>
      crossCheckRegisters(fresh, [saying('linearizability', false)], ordered(1), weakerThan),
    ).not.toThrow();
    const same = ordered(1, 2).map((event) => ({ ...event, version: [1] }));
    expect(() =>
      crossCheckRegisters(fresh, [saying('linearizability', false)], same, weakerThan),
    ).not.toThrow();
  });

  test.each(['linearizability', 'regular-register', 'read-your-writes', 'user-read-your-writes'] as const)(
    'a violation of %s is not overlooked',
    (guarantee) => {
      expect(() =>
        crossCheckRegisters(stale, [check(stale, guarantee)], ordered(1, 2), weakerThan),
      ).not.toThrow();
      expect(() => crossCheckRegisters(stale, [saying(guarantee, true)], ordered(1, 2), weakerThan)).toThrow(
        `${guarantee} is reported to hold, but the read at event 4 violates it`,
      );
    },
  );

  test('the relations of an anomaly are true in the history', () => {
    const result = check(stale, 'read-your-writes');
    const [anomaly] = result.anomalies as [Anomaly];
    for (const [index, relation] of anomaly.relations.entries()) {
      const reversed = { ...relation, from: relation.to, to: relation.from };
      const relations = anomaly.relations.map((relation, position) =>
        position === index ? reversed : relation,
      );
      expect(() =>
        crossCheckRegisters(
          stale,
          [{ ...result, anomalies: [{ ...anomaly, relations }] }],
          ordered(1, 2),
          weakerThan,
        ),
      ).toThrow(
        `asserts ${relation.reason} from event ${reversed.from} to event ${reversed.to}, which is false`,
      );
    }
  });

  test('the final state that replicas report matches what they recorded', () => {
    const reporting = (value: number) => makeHistory(w(1, 'x', 1, 0, 5), inspect('n1', { x: value }, 10, 11));
    expect(() => crossCheckRegisters(reporting(1), [], ordered(1), weakerThan)).not.toThrow();
    expect(() => crossCheckRegisters(reporting(7), [], ordered(1), weakerThan)).toThrow(
      'n1 reported 7 for x',
    );
  });

  test('no version order contradicts the checkers', () => {
    const guarantees = [
      'linearizability',
      'regular-register',
      'read-your-writes',
      'user-read-your-writes',
      'monotonic-reads',
      'pram',
    ] as const;
    const shape = {
      keys: ['x'],
      processes: 3,
      maxOperations: 8,
      kinds: ['write', 'write', 'read', 'read', 'read'],
      outcomes: ['ok', 'ok', 'ok', 'info', 'fail'],
    } as const;
    let proven = 0;
    fc.assert(
      fc.property(arbitraryHistory(shape), fc.infiniteStream(fc.nat()), (drafts, random) => {
        const history = makeHistory(
          ...drafts.map((draft) => (draft.process % 3 < 2 ? { ...draft, user: 'ada' } : draft)),
        );
        const values = history.operations
          .filter(({ f, type }) => f === 'write' && type !== 'fail')
          .map(({ input }) => ({ value: input as number, rank: random.next().value as number }))
          // Half of the orders are close to invocation order, because only those certify anything.
          .map((write, index) => (write.rank % 2 ? { ...write, rank: index } : write))
          .sort((a, b) => a.rank - b.rank)
          .map(({ value }) => value);
        const results = guarantees.map((guarantee) => check(history, guarantee));
        crossCheckRegisters(history, results, ordered(...values), weakerThan);
        const lies = results.map(({ guarantee }) => saying(guarantee, false));
        try {
          crossCheckRegisters(history, lies, ordered(...values), weakerThan);
        } catch {
          proven++;
        }
      }),
      { numRuns: Number(process.env['RUNS'] ?? 3_000) },
    );
    expect(proven).toBeGreaterThan(300);
  });
});
