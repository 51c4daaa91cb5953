import { expect, test } from 'vitest';
import { ContradictionError } from '../../src/api/checker.js';
import { builtIn } from '../../src/cli/builtins.js';
import { checkRun, checkSimulated } from '../../src/run/check-run.js';
import { drawPlan } from '../../src/run/draw-plan.js';
import { defaultSettings, SettingsError } from '../../src/run/settings.js';

const plan = drawPlan({ ...defaultSettings, faults: [], seed: 'contradicted', timeLimitMs: 500 }, builtIn);

test('a verdict that contradicts the ground truth is an error that names the seed', async () => {
  const { run, history } = await checkSimulated(plan, { catalog: builtIn });
  const lies = run.groundTruth.map((event) => ({ ...event, holds: 'something else' }));
  const checking = () => checkRun(history, plan, lies, { catalog: builtIn });
  expect(checking).toThrow(ContradictionError);
  expect(checking).toThrow(
    /^Seed contradicted \(leaderless, register\): The verdict contradicts .* n\d reported/,
  );
});

test('a run that fails names its seed', async () => {
  await expect(checkSimulated({ ...plan, target: 'nobody' }, { catalog: builtIn })).rejects.toThrow(
    /^The run of seed contradicted failed: /,
  );
});

test('a plan that predates an option is run and checked with its default', async () => {
  const settings = { ...defaultSettings, target: 'single-leader', faults: [], seed: 'old', timeLimitMs: 500 };
  const now = drawPlan(settings, builtIn);
  const { firstChange: _, snapshots: __, ...before } = now.options;
  const [first, second] = await Promise.all(
    [now, { ...now, options: before }].map((each) => checkSimulated(each, { catalog: builtIn })),
  );
  expect(second?.run.hash).toBe(first?.run.hash);
  expect(second?.verdict).toEqual(first?.verdict);
});

test('a plan with an option that its target no longer has is rejected', () => {
  const stale = { ...plan, options: { ...plan.options, hinted: true } };
  expect(() =>
    checkRun({ operations: [], faults: [], endedAt: 0, events: 0 }, stale, undefined, { catalog: builtIn }),
  ).toThrow(SettingsError);
  expect(() =>
    checkRun({ operations: [], faults: [], endedAt: 0, events: 0 }, stale, undefined, { catalog: builtIn }),
  ).toThrow(/^Invalid options for leaderless in the plan of seed contradicted:\n.*hinted/s);
});
