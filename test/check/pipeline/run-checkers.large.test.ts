import { describe, expect, test } from 'vitest';
import { type Deadline, defineChecker } from '../../../src/api/checker.js';
import { latticeBreakdown } from '../../../src/check/pipeline/breakdown.js';
import { checkObject } from '../../../src/check/pipeline/check-object.js';
import { check } from '../../../src/check/pipeline/pipeline.js';
import { fastestFirst } from '../../../src/check/pipeline/run-checkers.js';
import { toSatisfy } from '../../../src/matchers.js';
import { deadlineIn } from '../../../src/run/deadline.js';
import { fromLines } from '../data-types/from-lines.js';
import { makeHistory, r, w } from '../make-history.js';

/** Returns a deadline that passes when work is about to start for the `count`-th time, from 0. */
function passingAtStep(count: number): Deadline {
  let steps = 0;
  return {
    remainingMs: () => (steps > count ? 0 : 60_000),
    run: (work) => (steps++ < count ? work() : undefined),
  };
}

const histories: Record<string, readonly string[]> = {
  'valid registers': ['0 write 1', '0 read nil → 1', '1 read nil → 1'],
  'a stale register': ['0 write 1', '0 write 2', '1 read nil → 1'],
  'a valid compare-and-set': ['0 write 1', '1 cas [1 2]', '2 read nil → 2'],
  'a valid set': ['0 add 1', '1 read nil → [1]'],
  'a valid queue': ['0 enqueue 1', '1 dequeue nil → 1'],
  'valid transactions': ['0 txn [[:w :x 1] [:w :y 1]]', '1 txn [[:r :x nil]] → [[:r :x 1]]'],
  'an aborted read': ['0 txn [[:append :x 1]] → fail', '1 txn [[:r :x nil]] → [[:r :x [1]]]'],
  'write skew': [
    '0 txn [[:r :x nil] [:append :y 1]] → [[:r :x []] [:append :y 1]]',
    '1 txn [[:r :y nil] [:append :x 1]] → [[:r :y []] [:append :x 1]]',
    '2 txn [[:r :x nil] [:r :y nil]] → [[:r :x [1]] [:r :y [1]]]',
  ],
};

test.each(Object.entries(histories))(
  'whenever the deadline passes, each result is correct or timed out: %s',
  (_, lines) => {
    const history = fromLines(...lines);
    const full = check(history);
    const expected = new Map(full.results.map(({ guarantee, holds }) => [guarantee, holds]));
    expect(check(history, { deadline: passingAtStep(0) }).valid).toBe('unknown');
    for (let count = 0; ; count += 1 + (count >> 1)) {
      const deadline = passingAtStep(count);
      const verdict = check(history, { deadline });
      if (deadline.remainingMs() > 0) return expect(verdict).toEqual(full);
      for (const { guarantee, holds, reason } of verdict.results) {
        const timedOut = reason?.kind === 'timeout' || undefined;
        if (!timedOut) expect(holds, `${guarantee} at step ${count}`).toBe(expected.get(guarantee));
        else expect(verdict.causes).toContainEqual(expect.objectContaining({ kind: 'timeout', guarantee }));
      }
      expect([full.valid, 'unknown']).toContain(verdict.valid);
    }
  },
);

describe('a proven violation still fails', () => {
  test.each([
    ['an aborted read', 'during the search for cycles', 1],
    ['write skew', 'while its counterexample is minimized', 2],
  ])('%s, if the deadline passes %s', (name, _, step) => {
    const history = fromLines(...(histories[name] ?? []));
    expect(check(history, { guarantees: ['serializability'], deadline: passingAtStep(step) }).valid).toBe(
      false,
    );
  });
});

describe('a checker that never returns', () => {
  const endless = defineChecker({
    guarantee: 'endless',
    find() {
      for (;;) {
        try {
          for (;;);
        } catch {
          // The interruption must not be catchable.
        }
      }
    },
  });
  const stale = makeHistory(w(0, 'x', 1, 0, 1), w(0, 'x', 2, 2, 3), r(1, 'x', 1, 4, 5));

  test('is interrupted, and the verdict is unknown', () => {
    expect(
      check(stale, { guarantees: ['endless'], checkers: [endless], deadline: deadlineIn(20) }),
    ).toMatchObject({
      valid: 'unknown',
      causes: [{ kind: 'timeout', guarantee: 'endless' }],
    });
  });

  test('fails a matcher with a timeout', () => {
    expect(() => toSatisfy(stale, endless, { timeoutMs: 20 })).toThrow(/timed out/);
  });

  test('runs after the built-in checkers', () => {
    const verdict = check(stale, {
      guarantees: ['endless', 'linearizability'],
      checkers: [endless],
      deadline: passingAtStep(1),
    });
    expect(verdict.causes.map(({ kind }) => kind)).toEqual(['violation', 'timeout']);
  });
});

test('searches run after polynomial checkers', () => {
  expect(fastestFirst(['own', 'sequential-consistency', 'durability', 'linearizability'])).toEqual([
    'linearizability',
    'durability',
    'sequential-consistency',
    'own',
  ]);
  expect(fastestFirst(['serializability', 'strict-serializability', 'strong-read-committed'])).toEqual([
    'strong-read-committed',
    'strict-serializability',
    'serializability',
  ]);
});

test('the checks of single keys stop at the deadline', () => {
  const history = fromLines(...(histories['valid registers'] ?? []));
  const [part] = latticeBreakdown('key', history, {
    minEvidence: 1,
    maxAnomalies: 1,
    deadline: deadlineIn(0),
  });
  expect(part).toMatchObject({ lattice: { strongestHeld: [] }, timedOut: true });
});

test('a search with a model that runs out of time has a timeout as its cause', async () => {
  // Each pair of swaps leaves 0 and returns to it. They fit in any order, and only a search shows that none ends with
  // 1.
  const swaps = Array.from({ length: 40 }, (_, client) => {
    const input = client % 2 === 0 ? [0, 1 + client] : [client, 0];
    return { ...w(client + 1, 'x', input, 2, 9), f: 'cas', input };
  });
  const history = makeHistory(w(0, 'x', 0, 0, 1), ...swaps, r(0, 'x', 1, 10, 11));
  const limits = { timeoutMs: 0, workers: 1 };
  const { verdict } = await checkObject(history, {
    model: 'cas-register',
    minEvidence: 1,
    limits,
    deadline: deadlineIn(0),
  });
  expect(verdict.causes).toMatchObject([{ kind: 'timeout' }]);
});

test('a deadline propagates results and errors, and starts nothing after it has passed', () => {
  const error = new RangeError('from the work');
  expect(deadlineIn(Infinity).run(() => 7)).toBe(7);
  expect(() =>
    deadlineIn(60_000).run(() => {
      throw error;
    }),
  ).toThrow(error);
  expect(deadlineIn(0).run(() => 7)).toBeUndefined();
});
