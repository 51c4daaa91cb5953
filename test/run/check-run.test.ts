import { expect, test } from 'vitest';
import { ContradictionError } from '../../src/api/checker.js';
import { builtIn } from '../../src/cli/builtins.js';
import { checkRun, checkSimulated } from '../../src/run/check-run.js';
import { drawPlan } from '../../src/run/draw-plan.js';
import { defaultSettings, SettingsError } from '../../src/run/settings.js';

const plan = drawPlan({ ...defaultSettings, faults: [], seed: 'contradicted', timeLimitMs: 500 }, builtIn);

test('a verdict that contradicts what the simulation knows is an error that names the seed', async () => {
  const { run, history } = await checkSimulated(plan, { catalog: builtIn });
  const lies = run.groundTruth.map((one) => ({ ...one, holds: 'something else' }));
  const checking = () => checkRun(history, plan, lies, { catalog: builtIn });
  expect(checking).toThrow(ContradictionError);
  expect(checking).toThrow(
    /^Seed contradicted \(leaderless, register\): The verdict contradicts .* n\d said/,
  );
});

test('a run that fails names its seed', async () => {
  await expect(checkSimulated({ ...plan, target: 'nobody' }, { catalog: builtIn })).rejects.toThrow(
    /^The run of seed contradicted failed: /,
  );
});

test('a plan of before there was an option is run and judged with its default', async () => {
  const settings = { ...defaultSettings, target: 'single-leader', faults: [], seed: 'old', timeLimitMs: 500 };
  const now = drawPlan(settings, builtIn);
  const { firstChange: _, snapshots: __, ...before } = now.options;
  const [one, other] = await Promise.all(
    [now, { ...now, options: before }].map((each) => checkSimulated(each, { catalog: builtIn })),
  );
  expect(other?.run.hash).toBe(one?.run.hash);
  expect(other?.verdict).toEqual(one?.verdict);
});

test('a plan with an option that its target does not have any more is refused', () => {
  const stale = { ...plan, options: { ...plan.options, hinted: true } };
  expect(() =>
    checkRun({ operations: [], faults: [], endedAt: 0, events: 0 }, stale, undefined, { catalog: builtIn }),
  ).toThrow(SettingsError);
  expect(() =>
    checkRun({ operations: [], faults: [], endedAt: 0, events: 0 }, stale, undefined, { catalog: builtIn }),
  ).toThrow(/^Options of leaderless in the plan of seed contradicted:\n.*hinted/s);
});
