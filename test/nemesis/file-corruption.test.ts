import { expect, test } from 'vitest';
import type { Plan } from '../../src/api/plan.js';
import { builtIn } from '../../src/cli/builtins.js';
import { corruptionFaults, nodesCorruptedBy } from '../../src/history/corrupted-nodes.js';
import { catalogOf } from '../../src/run/catalog.js';
import { checkSimulated } from '../../src/run/check-run.js';
import { drawPlan } from '../../src/run/draw-plan.js';
import { defaultSettings, type RunSettings } from '../../src/run/settings.js';
import { leaderless } from '../../targets/reference/leaderless/target.js';

/** Stores that claim to withstand corruption, as a user's target does by default. */
const catalog = catalogOf({ ...builtIn, targets: [{ ...leaderless, exemptions: () => [] }] });

const planOf = (settings: Partial<RunSettings> & Pick<RunSettings, 'faults'>): Plan =>
  drawPlan({ ...defaultSettings, target: 'leaderless', nodes: 3, rate: 60, seed: '1', ...settings }, catalog);

test('all corruption in a run stays within one minority, which depends on the seed', () => {
  const minorities = Array.from({ length: 10 }, (_, seed) => {
    const { faults } = planOf({ nodes: 5, faults: corruptionFaults, rate: 1, seed: `${seed}` });
    return [...nodesCorruptedBy(faults)].sort();
  });
  expect(minorities.map(({ length }) => length)).toEqual(Array.from({ length: 10 }, () => 2));
  expect(new Set(minorities.map(String)).size).toBeGreaterThan(3);
});

test('a run passes if a corrupted node refuses to start and the others have all the data', async () => {
  const { verdict, history } = await checkSimulated(
    planOf({ faults: ['bit-flip'], options: { antiEntropyMs: 500 } }),
    { catalog, claimedOnly: true },
  );
  expect(history.operations.some(({ final, type }) => final && type === 'fail')).toBe(true);
  expect(verdict.reasons).toEqual([]);
  expect(verdict.valid).toBe(true);
  expect(verdict.results.map(({ guarantee }) => guarantee)).toEqual(
    expect.arrayContaining(['durability', 'convergence']),
  );
});

test('a run does not pass if its only node refuses to start', async () => {
  const { verdict } = await checkSimulated(planOf({ nodes: 1, faults: ['bit-flip'] }), {
    catalog,
    claimedOnly: true,
  });
  expect(verdict.valid).toBe('unknown');
  expect(verdict.causes.map(({ kind }) => kind)).toContain('recovery-not-shown');
});

test.each(['truncate', 'stale-file'])(
  '%s fails a store that serves what a damaged node has left',
  async (kind) => {
    // Every write reaches all replicas, so a read trusts any one of them.
    const options = { w: 3, r: 1 };
    const fails = async (seed: string): Promise<boolean> => {
      const plan = planOf({
        faults: [kind],
        options,
        seed,
        timeLimitMs: 2_000,
        rate: 200,
        faultIntervalMs: 300,
        faultDurationMs: 200,
      });
      const { verdict } = await checkSimulated(plan, { catalog, claimedOnly: true });
      return verdict.causes.some((cause) => cause.kind === 'violation');
    };
    expect(await Promise.all(['1', '2', '3', '4', '5'].map(fails))).toContain(true);
  },
);
