import { describe, expect, test } from 'vitest';
import { stream } from '../../../src/base/random.js';
import { findSteps, type FoundSteps } from '../../../src/search/causality/bisection.js';

/** Searches a run whose failure rate is known at every fork point. */
async function search(
  shareAfter: (shared: number) => number,
  { draws = 50_000, seed = 'a', forks = 100 } = {},
): Promise<FoundSteps & { runs: number }> {
  let runs = 0;
  const found = await findSteps({
    draws,
    forks,
    first: Array.from({ length: 8 }, (_, index) => Math.round(((index + 1) * draws) / 9)),
    async count(shared, from, count) {
      runs += count;
      let failed = 0;
      for (let number = from; number < from + count; number++) {
        if (stream(seed, `${shared}/${number}`).unit() < shareAfter(shared)) failed++;
      }
      return { failed, of: count };
    },
  });
  return { ...found, runs };
}

describe('findSteps', () => {
  test.each(['a', 'b', 'c', 'd', 'e', 'f', 'g', 'h'])(
    'finds the exact draw of a single step (%s)',
    async (seed) => {
      const { steps, runs } = await search((shared) => (shared > 31_415 ? 0.71 : 0.03), { seed });
      expect(steps[0]?.draw).toBe(31_415);
      expect(steps[0]?.before.of).toBe(100);
      expect(runs).toBeLessThan(1_600);
    },
  );

  test('finds both steps if the failure has two causes', async () => {
    const { steps } = await search((shared) => (shared > 40_000 ? 1 : shared > 7 ? 0.4 : 0.02));
    expect(steps.map(({ draw }) => draw)).toEqual([40_000, 7]);
  });

  test('finds a step after a moment at which the failure had become unlikely again', async () => {
    const { steps } = await search((shared) =>
      shared > 30_000 ? 1 : shared > 20_000 ? 0.05 : shared > 10_000 ? 0.9 : 0.5,
    );
    expect(steps[0]?.draw).toBe(30_000);
  });

  test.each(['a', 'b', 'c', 'd'])('finds no step if the failure rate rises gradually (%s)', async (seed) => {
    const { steps, curve } = await search((shared) => shared / 50_000, { seed });
    expect(steps).toEqual([]);
    // The initial points, the start and the end.
    expect(curve.length).toBeGreaterThanOrEqual(10);
  });

  test.each(['a', 'b', 'c', 'd'])('finds no step if every fork fails', async (seed) => {
    const { steps, runs } = await search(() => 0.97, { seed });
    expect(steps).toEqual([]);
    expect(runs).toBeLessThan(400);
  });

  test('finds the last draw of a run', async () => {
    const { steps } = await search((shared) => (shared === 500 ? 1 : 0), { draws: 500 });
    expect(steps.map(({ draw }) => draw)).toEqual([499]);
  });

  test('returns partial results if it is stopped early', async () => {
    let left = 5;
    const found = await findSteps({
      draws: 100,
      forks: 10,
      first: [20, 40, 60, 80],
      count: async (shared, _, count) =>
        left-- > 0 ? { failed: shared > 50 ? count : 0, of: count } : undefined,
    });
    expect(found.isPartial).toBe(true);
    expect(found.curve.map(({ shared }) => shared)).toEqual([0, 20, 40, 60, 80, 100]);
  });
});
