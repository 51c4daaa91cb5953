import { expect, test } from 'vitest';
import { builtIn } from '../../../src/cli/builtins.js';
import { withoutNode } from '../../../src/plan/edit-plan.js';
import { drawPlan } from '../../../src/run/draw-plan.js';
import { defaultSettings } from '../../../src/run/settings.js';
import { freshPlan, originOf } from '../../../src/search/campaign/regression.js';
import { drawSwarm } from '../../../src/search/campaign/swarm.js';

const settings = {
  ...defaultSettings,
  seed: 'a seed',
  workload: 'session',
  options: { w: 2 },
  bugs: ['amnesia'],
  faults: ['partition', 'kill', 'clock'],
  timeLimitMs: 1_000,
};

test('originOf recovers the settings of an unedited plan, including those of swarm testing', () => {
  for (const own of [
    settings,
    drawSwarm(settings, builtIn),
    { ...settings, regions: { eu: 3, us: 2 }, capacity: 900 },
  ]) {
    const plan = drawPlan(own, builtIn);
    const origin = originOf(plan, builtIn);
    expect(freshPlan(origin, plan.seed, builtIn)).toEqual(plan);
    const other = freshPlan(origin, 'another', builtIn);
    expect(other).toMatchObject({ target: 'leaderless', workload: 'session', bugs: ['amnesia'] });
    expect(other.clients).not.toEqual(plan.clients);
  }
});

test('originOf gives a plan that was shrunk the default length', () => {
  const plan = drawPlan(settings, builtIn);
  const { timeLimitMs } = defaultSettings;
  expect(originOf({ ...plan, timeLimitMs: 500 }, builtIn).settings).toMatchObject({ timeLimitMs, nodes: 5 });
  expect(originOf(withoutNode(plan, 'n5', builtIn), builtIn).settings).toMatchObject({
    timeLimitMs,
    nodes: 4,
  });
});

test('freshPlan applies swarm testing, and always generates a plan for simulation', () => {
  const { seed: _, ...origin } = { ...settings, cluster: 'docker' as const };
  const plans = ['a', 'b', 'c', 'd'].map((seed) =>
    freshPlan({ settings: origin, swarm: true }, seed, builtIn),
  );
  expect(new Set(plans.map((plan) => plan.settings.rate)).size).toBeGreaterThan(1);
  expect(plans[0]).toEqual(drawPlan(drawSwarm({ ...settings, seed: 'a' }, builtIn), builtIn));
});
