import { expect, test } from 'vitest';
import { builtIn } from '../../src/cli/builtins.js';
import { resolveSettings } from '../../src/cli/settings.js';
import type { Step } from '../../src/history/steps.js';
import { drawPlan } from '../../src/run/draw-plan.js';

test('lists do not grow with the length of a run, because a read returns a whole list', () => {
  const given = { target: 'transactional', workload: 'txn-list-append', rate: 2_000, timeLimitMs: 5_000 };
  const { clients } = drawPlan(resolveSettings(given, {}, builtIn), builtIn);
  const lengths = new Map<unknown, number>();
  for (const { operations } of clients) {
    for (const { value } of operations)
      for (const [name, key] of value as unknown as readonly Step[])
        if (name === 'append') lengths.set(key, (lengths.get(key) ?? 0) + 1);
  }
  expect(lengths.size).toBeGreaterThan(60);
  expect(Math.max(...lengths.values())).toBeLessThan(250);
});
