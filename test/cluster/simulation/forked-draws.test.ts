import { expect, test } from 'vitest';
import { type DrawsOf, stream } from '../../../src/base/random.js';
import { builtIn } from '../../../src/cli/builtins.js';
import { forkedDraws } from '../../../src/cluster/simulation/forked-draws.js';
import { Trace } from '../../../src/cluster/simulation/trace.js';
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

/** Counts the draws of the run, and notes how many events had happened before each. */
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

test('a future goes through the same events as its run up to the draw at which it parts, and not much further', async () => {
  const own = await traced();
  const eventsBefore = await countDraws();
  for (const part of [0, 0.3, 0.7]) {
    const shared = Math.floor(eventsBefore.length * part);
    const future = await traced(forkedDraws({ seed: plan.seed, shared, otherSeed: 'other' }));
    const parting = Trace.firstDifference(own.trace, future.trace);
    expect(parting?.number).toBeGreaterThanOrEqual(eventsBefore[shared] as number);
    expect(parting?.number).toBeLessThan((eventsBefore[shared] as number) + 100);
  }
});

test('a future that shares all draws is the run itself, and one that shares none is another run', async () => {
  const { run } = await traced();
  const whole = await traced(forkedDraws({ seed: plan.seed, shared: Infinity, otherSeed: 'other' }));
  expect(whole.run.events).toEqual(run.events);
  expect(whole.run.hash).toBe(run.hash);
  const other = await traced(forkedDraws({ seed: plan.seed, shared: 0, otherSeed: 'other' }));
  const again = await traced(forkedDraws({ seed: plan.seed, shared: 0, otherSeed: 'other' }));
  expect(other.run.hash).not.toBe(run.hash);
  expect(again.run.hash).toBe(other.run.hash);
});
