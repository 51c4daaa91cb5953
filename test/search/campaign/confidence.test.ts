import fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { fisherPValue, requiredRuns, runsForSignificance } from '../../../src/search/campaign/confidence.js';

interface Counts {
  readonly failed: number;
  readonly of: number;
}

/** Computes the probability by listing all ways in which the failures can fall among the runs. */
function slowly(before: Counts, now: Counts): number {
  const choose = (n: number, k: number): bigint => {
    let ways = 1n;
    for (let i = 1; i <= k; i++) ways = (ways * BigInt(n - k + i)) / BigInt(i);
    return k < 0 || k > n ? 0n : ways;
  };
  const failed = before.failed + now.failed;
  let few = 0n;
  for (let count = 0; count <= now.failed; count++)
    few += choose(now.of, count) * choose(before.of, failed - count);
  return Number((few * 10n ** 15n) / choose(before.of + now.of, failed)) / 1e15;
}

const frequency = (most: number) =>
  fc
    .nat({ max: most })
    .chain((of) => fc.record({ of: fc.constant(of + 1), failed: fc.nat({ max: of + 1 }) }));

describe('fisherPValue', () => {
  test('equals Fisher’s exact test for one kind of run', () => {
    fc.assert(
      fc.property(frequency(60), frequency(60), (before, now) => {
        expect(fisherPValue([{ before, now }])).toBeCloseTo(slowly(before, now), 9);
      }),
    );
    const [before, now] = [
      { failed: 7, of: 1_000 },
      { failed: 0, of: 6_000 },
    ];
    expect(fisherPValue([{ before, now }])).toBeCloseTo(1.2e-6, 7);
  });

  test('equals the probability of so few failures in both kinds of runs together', () => {
    fc.assert(
      fc.property(frequency(12), frequency(12), frequency(12), frequency(12), (b1, n1, b2, n2) => {
        const exactly = (before: Counts, now: Counts, few: number): number => {
          const failed = before.failed + now.failed;
          if (few > now.of || failed - few > before.of || few > failed) return 0;
          const upTo = (most: number): number =>
            most < Math.max(0, failed - before.of)
              ? 0
              : slowly({ ...before, failed: failed - most }, { ...now, failed: most });
          return upTo(few) - upTo(few - 1);
        };
        let probability = 0;
        for (let first = 0; first <= n1.failed + n2.failed; first++) {
          for (let second = 0; first + second <= n1.failed + n2.failed; second++)
            probability += exactly(b1, n1, first) * exactly(b2, n2, second);
        }
        const both = [
          { before: b1, now: n1 },
          { before: b2, now: n2 },
        ];
        expect(fisherPValue(both)).toBeCloseTo(probability, 9);
      }),
    );
  });

  test('is 1 when no run ever failed', () => {
    const never = { failed: 0, of: 100 };
    expect(fisherPValue([{ before: never, now: never }])).toBeCloseTo(1);
    expect(fisherPValue([])).toBe(1);
  });
});

describe('runsForSignificance', () => {
  test('returns the smallest number of runs that is significant', () => {
    fc.assert(
      fc.property(frequency(200), (before) => {
        fc.pre(before.failed > 0);
        const runs = runsForSignificance([before]);
        if (!Number.isFinite(runs)) return;
        const pValue = (of: number) => fisherPValue([{ before, now: { failed: 0, of } }]);
        expect(pValue(runs)).toBeLessThan(0.01);
        if (runs > 1) expect(pValue(runs - 1)).toBeGreaterThanOrEqual(0.01);
      }),
    );
  });

  test('returns Infinity when no run ever failed', () => {
    expect(runsForSignificance([{ failed: 0, of: 100 }])).toBe(Infinity);
  });
});

test('requiredRuns finds a failure that has become three times rarer with a probability of 99%', () => {
  for (const failed of [5, 20, 100, 200]) {
    const [runs = 0] = requiredRuns([{ failed, of: 200 }]);
    expect((1 - failed / 200 / 3) ** runs).toBeLessThan(0.01);
  }
});

test('requiredRuns has a default for samples without a measured failure, and a limit for rare ones', () => {
  expect(requiredRuns([undefined, { failed: 0, of: 200 }])).toEqual([459, 459]);
  const [frequent, rare] = [
    { failed: 200, of: 200 },
    { failed: 1, of: 200 },
  ];
  expect(requiredRuns([frequent, rare])).toEqual([50, 1_000]);
  expect(requiredRuns([rare])).toEqual([5_000]);
});
