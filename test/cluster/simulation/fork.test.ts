import { expect, test } from 'vitest';
import { type DrawsOf, forkedDraws, stream } from '../../../src/base/random.js';
import { builtIn } from '../../../src/cli/builtins.js';
import { Trace } from '../../../src/cluster/simulation/events.js';
import { simulate } from '../../../src/run/controller/simulate.js';
import { drawPlan } from '../../../src/run/draw-plan.js';
import { defaultSettings } from '../../../src/run/settings.js';

const plan = drawPlan(
  {
    ...defaultSettings,
    ...{ target: 'leaderless', workload: 'register', seed: 'forks' },
    ...{ faults: ['partition', 'kill'], timeLimitMs: 2_000, quiescenceMs: 500 },
  },
  builtIn,
);

async function traced(drawsOf?: DrawsOf) {
  const trace = new Trace();
  const run = await simulate(plan, builtIn.target(plan.target), { trace, ...(drawsOf && { drawsOf }) });
  return { trace, run };
}

/** Returns, for each draw of the run, the number of events before it. */
async function countDraws(): Promise<readonly number[]> {
  const trace = new Trace();
  const before: number[] = [];
  await simulate(plan, builtIn.target(plan.target), {
    trace,
    drawsOf(label) {
      const { unit } = stream(plan.seed, label);
      return {
        unit() {
          before.push(trace.length);
          return unit();
        },
      };
    },
  });
  return before;
}

test('a fork has the same events as its run up to the fork point, and diverges soon after', async () => {
  const original = await traced();
  const eventsBefore = await countDraws();
  for (const part of [0, 0.3, 0.7]) {
    const shared = Math.floor(eventsBefore.length * part);
    const fork = await traced(forkedDraws({ seed: plan.seed, shared, otherSeed: 'other' }));
    const divergence = Trace.firstDifference(original.trace, fork.trace);
    expect(divergence?.number).toBeGreaterThanOrEqual(eventsBefore[shared] as number);
    expect(divergence?.number).toBeLessThan((eventsBefore[shared] as number) + 100);
  }
});

test('a fork that shares all draws equals the run, and one that shares none is a different deterministic run', async () => {
  const { run } = await traced();
  const whole = await traced(forkedDraws({ seed: plan.seed, shared: Infinity, otherSeed: 'other' }));
  expect(whole.run.events).toEqual(run.events);
  expect(whole.run.hash).toBe(run.hash);
  const other = await traced(forkedDraws({ seed: plan.seed, shared: 0, otherSeed: 'other' }));
  const again = await traced(forkedDraws({ seed: plan.seed, shared: 0, otherSeed: 'other' }));
  expect(other.run.hash).not.toBe(run.hash);
  expect(again.run.hash).toBe(other.run.hash);
});
