import { expect, test } from 'vitest';
import { builtIn } from '../../../../src/cli/builtins.js';
import { pair } from '../../../../src/history/pair.js';
import { simulate } from '../../../../src/run/controller/simulate.js';
import { drawPlan } from '../../../../src/run/draw-plan.js';
import { defaultSettings } from '../../../../src/run/settings.js';
import { leaderless } from '../../../../targets/reference/leaderless/target.js';

test('a replica records each stored write as ground truth, and its final state matches the last record', async () => {
  const plan = drawPlan(
    {
      ...defaultSettings,
      faults: ['partition', 'kill', 'pause'],
      seed: 'revealed',
      timeLimitMs: 3_000,
    },
    builtIn,
  );
  const { events, groundTruth } = await simulate(plan, leaderless);
  const { operations } = pair(events);
  const inspections = operations.filter(({ f, type }) => f === 'inspect' && type === 'ok');
  expect(inspections).toHaveLength(5);
  for (const inspection of inspections) {
    const reported = Object.entries(inspection.output as Record<string, { value: unknown }>);
    for (const [key, { value }] of reported) {
      const recorded = groundTruth.filter(
        ({ node, at, ...event }) =>
          node === inspection.node && event.key === key && at < inspection.completedAt,
      );
      expect(recorded.at(-1)?.holds, `${inspection.node} ${key}`).toBe(value);
    }
  }
  expect(new Set(groundTruth.map(({ node, life }) => `${node} ${life}`)).size).toBeGreaterThan(5);
});

test('an acknowledged write has reached w replicas', async () => {
  const plan = drawPlan(
    { ...defaultSettings, faults: ['partition'], seed: 'reached', timeLimitMs: 2_000 },
    builtIn,
  );
  const { events, groundTruth } = await simulate(plan, leaderless);
  const writes = pair(events).operations.filter(({ f, type }) => f === 'write' && type === 'ok');
  expect(writes.length).toBeGreaterThan(50);
  for (const { key, input, completedAt } of writes) {
    const reached = groundTruth.filter(
      (event) => event.key === key && event.value === input && event.at < completedAt,
    );
    expect(new Set(reached.map(({ node }) => node)).size).toBeGreaterThanOrEqual(3);
  }
});
