import { expect, test } from 'vitest';
import { builtIn } from '../../src/cli/builtins.js';
import { defaultSettings } from '../../src/run/settings.js';
import { comparedSizes, measureQuorums } from '../../src/search/experiment/measure-quorums.js';

const settings = {
  ...defaultSettings,
  nodes: 3,
  seed: 'quorums',
  faults: ['kill', 'partition'],
  timeLimitMs: 5_000,
};
const { signal } = new AbortController();

test('compares one, a majority, and all replicas', () => {
  expect(comparedSizes(3)).toHaveLength(9);
  expect(comparedSizes(5)).toContainEqual([3, 5]);
  expect(comparedSizes(1)).toEqual([[1, 1]]);
});

test('quorums of all replicas block during faults, and small quorums return stale reads', async () => {
  const lines: string[] = [];
  const all = await measureQuorums(settings, 4, builtIn, {
    signal,
    onResult: ({ w, r }) => lines.push(`${w} ${r}`),
  });
  const of = (w: number, r: number) =>
    all.find((result) => result.w === w && result.r === r) as (typeof all)[number];
  expect(lines).toHaveLength(9);
  expect(of(3, 1).writes.succeeded).toBeLessThan(of(2, 1).writes.succeeded);
  expect(of(1, 3).reads.succeeded).toBeLessThan(of(1, 2).reads.succeeded);
  expect(of(1, 1).stale).toBeGreaterThan(0);
  for (const { w, r, stale } of all) if (w + r > 3) expect(stale, `w=${w} r=${r}`).toBe(0);
});

test('rejects targets without quorums, and lists those that have them', async () => {
  const other = { ...settings, target: 'single-leader' };
  await expect(measureQuorums(other, 1, builtIn, { signal, onResult: () => {} })).rejects.toThrow(
    'Targets that do: leaderless.',
  );
});
