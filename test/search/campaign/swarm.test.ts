import { expect, test } from 'vitest';
import type { Plan } from '../../../src/api/plan.js';
import { builtIn } from '../../../src/cli/builtins.js';
import { drawPlan } from '../../../src/run/draw-plan.js';
import { defaultSettings, type RunSettings } from '../../../src/run/settings.js';
import { smallerSwarmOptions } from '../../../src/search/campaign/swarm.js';
import { singleLeader } from '../../../targets/reference/single-leader/target.js';

const planOf = (options: RunSettings['options']): Plan =>
  drawPlan(
    {
      ...defaultSettings,
      target: 'single-leader',
      faults: [],
      seed: 'tunings',
      timeLimitMs: 100,
      options,
    },
    builtIn,
  );

test('smallerSwarmOptions reduces one option at a time to each smaller value that the target lists', () => {
  const plan = planOf({ snapshotEvery: 20, retain: 4, demoteMs: 150, electionTimeoutMs: 80 });
  const changes = smallerSwarmOptions(plan, builtIn).map((options) =>
    Object.entries(options).filter(([name, value]) => plan.options[name] !== value),
  );
  expect(changes).toEqual([
    [['electionTimeoutMs', 40]],
    [['snapshotEvery', 2]],
    [['snapshotEvery', 8]],
    [['retain', 0]],
  ]);
});

test('smallerSwarmOptions omits options under which the target claims less', () => {
  // A lease is only safe while it is shorter than the election timeout.
  const plan = planOf({ leaderReads: 'lease', leaseMs: 100, electionTimeoutMs: 300 });
  const guarantees = (options: Plan['options']) =>
    singleLeader.claims(singleLeader.options(5).parse(options), 5).map(({ guarantee }) => guarantee);
  expect(guarantees({ ...plan.options, electionTimeoutMs: 40 })).not.toEqual(guarantees(plan.options));
  const timeouts = smallerSwarmOptions(plan, builtIn).map((options) => options['electionTimeoutMs']);
  expect(timeouts).not.toContain(40);
  expect(timeouts).toContain(150);
});
