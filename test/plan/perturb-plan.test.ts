import { expect, test } from 'vitest';
import { builtIn } from '../../src/cli/builtins.js';
import { perturbPlan } from '../../src/plan/edit-plan.js';
import { drawPlan } from '../../src/run/draw-plan.js';
import { defaultSettings } from '../../src/run/settings.js';

const plan = drawPlan({ ...defaultSettings, faults: ['kill'], seed: 'root', timeLimitMs: 2_000 }, builtIn);

test('perturbPlan returns the plan itself for number 0, and reseeded plans for all others', () => {
  expect(perturbPlan(plan, 0)).toBe(plan);
  expect(perturbPlan(plan, 7)).toEqual({ ...plan, seed: 'root~7' });
  expect(perturbPlan(perturbPlan(plan, 7), 3).seed).toBe('root~3');
});

test('even numbers jitter the times, and preserve the order of each client', () => {
  for (let number = 2; number < 60; number += 2) {
    const other = perturbPlan(plan, number);
    expect(perturbPlan(plan, number)).toEqual(other);
    for (const [client, { operations }] of other.clients.entries()) {
      const before = plan.clients[client]?.operations ?? [];
      expect(operations.map(({ atMs: _, ...rest }) => rest)).toEqual(
        before.map(({ atMs: _, ...rest }) => rest),
      );
      const times = operations.map(({ atMs }) => atMs);
      expect(times).toEqual([...times].sort((a, b) => a - b));
      expect(Math.min(...times)).toBeGreaterThanOrEqual(0);
      expect(Math.max(...times)).toBeLessThan(plan.timeLimitMs);
    }
    expect(other.clients).not.toEqual(plan.clients);
    expect(other.faults.map(({ durationMs }) => durationMs)).toEqual(
      plan.faults.map(({ durationMs }) => durationMs),
    );
  }
});
