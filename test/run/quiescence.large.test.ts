import { expect, test } from 'vitest';
import { builtIn } from '../../src/cli/builtins.js';
import { checkSimulated } from '../../src/run/check-run.js';
import { drawPlan } from '../../src/run/draw-plan.js';
import { defaultSettings, type RunSettings } from '../../src/run/settings.js';

const settings: RunSettings = {
  ...defaultSettings,
  target: 'single-leader',
  nodes: 3,
  seed: 'a1',
  faults: ['kill'],
  timeLimitMs: 6_000,
  rate: 60,
};

test.each<[string, Partial<RunSettings>]>([
  ['a long election timeout', { options: { electionTimeoutMs: 4_000 } }],
  ['one that a leader outlasts', { options: { electionTimeoutMs: 4_000, demoteMs: 0 } }],
  ['one that no run waits for', { options: { electionTimeoutMs: 1e6, demoteMs: 0 } }],
  ['manual failover', { options: { failover: 'manual' }, faults: ['kill', 'promote'] }],
  ['a leader that steps down immediately', { options: { demoteMs: 1 } }],
  ['no quiet', { quiescenceMs: 0 }],
])('replication lag is not reported as a violation: %s', async (_, given) => {
  const { verdict } = await checkSimulated(drawPlan({ ...settings, ...given }, builtIn), {
    catalog: builtIn,
    claimedOnly: true,
  });
  expect(verdict.valid, verdict.reasons.join(' ')).not.toBe(false);
});

test('the quiescence period grows only if the target’s options need it', () => {
  const quiet = (options: RunSettings['options']): number =>
    drawPlan({ ...settings, options }, builtIn).quiescenceMs;
  expect(quiet({})).toBe(defaultSettings.quiescenceMs);
  expect(quiet({ electionTimeoutMs: 4_000, demoteMs: 0 })).toBe(24_000);
});

test('a workload without final reads does not wait for replicas', () => {
  const given = { target: 'transactional', workload: 'txn-list-append', quiescenceMs: 0 };
  expect(drawPlan({ ...settings, ...given }, builtIn).quiescenceMs).toBe(0);
});
