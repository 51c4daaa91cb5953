import { expect, test } from 'vitest';
import type { PlannedFault } from '../../src/api/plan.js';
import { builtIn } from '../../src/cli/builtins.js';
import { parsePlan } from '../../src/plan/parse-plan.js';
import { drawPlan } from '../../src/run/draw-plan.js';
import { defaultSettings, type RunSettings } from '../../src/run/settings.js';
import { originOf } from '../../src/search/campaign/regression.js';
import { drawSwarm } from '../../src/search/campaign/swarm.js';

const settings: RunSettings = { ...defaultSettings, faults: ['clock'], rate: 0.01, seed: '1' };

/** Returns the largest error that a fault gives a clock, in milliseconds. */
const errorOf = ({ offsetMs, driftPpm, durationMs }: PlannedFault): number =>
  Math.abs(Number(offsetMs ?? (Number(driftPpm) * durationMs) / 1e6));

test.each([
  [200, 1_000, ['drift', 'jump', 'strobe']],
  [0.5, 100, ['drift', 'jump', 'strobe']],
  [86_400_000, 1_000, ['drift', 'jump', 'strobe']],
  [1, 3_600_000, ['jump', 'strobe']],
])(
  'a skew of %d ms is often reached and never exceeded by faults of %d ms',
  (clockSkewMs, faultDurationMs, shapes) => {
    const timeLimitMs = 300 * (faultDurationMs + settings.faultIntervalMs);
    const plan = drawPlan({ ...settings, clockSkewMs, faultDurationMs, timeLimitMs }, builtIn);
    const errors = plan.faults.map(errorOf);
    expect(Math.min(...errors)).toBeGreaterThan(0);
    expect(Math.max(...errors)).toBe(clockSkewMs);
    expect(errors.filter((error) => error === clockSkewMs).length).toBeGreaterThan(errors.length * 0.6);
    const drifts = plan.faults.filter(({ shape }) => shape === 'drift');
    expect(Math.max(0, ...drifts.map(errorOf))).toBeLessThanOrEqual(clockSkewMs / 2);
    expect(plan.faults.map(({ offsetMs }) => offsetMs)).toEqual(
      expect.arrayContaining([clockSkewMs, -clockSkewMs]),
    );
    expect(new Set(plan.faults.map(({ shape }) => shape))).toEqual(new Set(shapes));
    expect(plan.faults.every(({ driftPpm = 0 }) => Math.abs(Number(driftPpm)) <= 200_000)).toBe(true);
    for (const clock of Object.values(plan.clocks)) expect(clock).toEqual({ offsetMs: 0, driftPpm: 0 });
  },
);

test.each([
  [1, [1]],
  [2, [1]],
  [3, [1, 2]],
])('with a bound, a fault on %d nodes skews %j of them', (nodes, sizes) => {
  const { faults } = drawPlan({ ...settings, nodes, clockSkewMs: 200, timeLimitMs: 200_000 }, builtIn);
  expect(new Set(faults.map((fault) => (fault['nodes'] as readonly string[]).length))).toEqual(
    new Set(sizes),
  );
});

test('a plan records the skew only if it was set', () => {
  const plan = parsePlan(JSON.stringify(drawPlan({ ...settings, clockSkewMs: 200 }, builtIn)), builtIn);
  expect(originOf(plan, builtIn).settings.clockSkewMs).toBe(200);
  expect(drawPlan(settings, builtIn).settings).not.toHaveProperty('clockSkewMs');
});

test('a skew of 0, or one without a clock fault, is rejected', () => {
  expect(() => drawPlan({ ...settings, clockSkewMs: 0 }, builtIn)).toThrow('must be greater than 0');
  expect(() => drawPlan({ ...settings, clockSkewMs: 200, faults: ['kill'] }, builtIn)).toThrow(
    'the faults of this run are: kill. Add clock to --faults',
  );
});

test('the seeds of a campaign keep the skew if they have the clock fault', () => {
  const seen = Array.from({ length: 20 }, (_, seed) => {
    const given = { ...settings, faults: ['clock', 'kill'], clockSkewMs: 200, seed: String(seed) };
    const { faults, clockSkewMs } = drawPlan(drawSwarm(given, builtIn), builtIn).settings;
    return `${faults.includes('clock')} ${clockSkewMs}`;
  });
  expect(new Set(seen)).toEqual(new Set(['true 200', 'false undefined']));
});
