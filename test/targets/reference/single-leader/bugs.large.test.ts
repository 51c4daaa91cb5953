import { describe, test } from 'vitest';
import { defaultSettings, type RunSettings } from '../../../../src/run/settings.js';
import { bugs } from '../../../../targets/reference/single-leader/bugs.js';
import { expectFound } from '../../expect-found.js';

/** Harder settings than the default ones: more operations, and faults in quick succession. */
const settings: RunSettings = {
  ...defaultSettings,
  target: 'single-leader',
  workload: 'session',
  faults: ['partition', 'kill', 'pause'],
  seed: 'planted',
  timeLimitMs: 4_000,
  faultIntervalMs: 600,
};

/** Settings under which a bug is found soon. */
const over: Readonly<Record<string, Partial<RunSettings>>> = {
  'ignore-disk-error': { faults: ['disk-error', 'kill'] },
  'campaign-once': { faults: ['partition', 'minority'] },
  'commit-before-leader-fsync': { faults: ['kill'], rate: 800 },
  'count-pre-votes': { options: { electionTimeoutMs: 20 }, faults: ['partition', 'pause', 'slow-link'] },
  'execute-on-applied': { workload: 'counter' },
  'id-before-replication': { workload: 'auto-increment', faults: ['partition'], faultDurationMs: 1_500 },
  'forget-token': { workload: 'lock' },
  'token-in-memory': {
    workload: 'lock',
    faults: ['kill'],
    faultIntervalMs: 200,
    faultDurationMs: 60,
    concurrency: 5,
    workloadOptions: { keys: 2, stalls: 0.7, stallMs: 800 },
  },
};

/** Bugs that take hundreds of seeds, which `npm run bench -- bugs` searches. Others have their own tests. */
const elsewhere = new Set(['vote-twice', 'forget-vote', 'skip-consistency-check']);
const planted = bugs.filter(
  ({ name, options = {}, faults = [] }) =>
    !elsewhere.has(name) &&
    !('topology' in options) &&
    !('partitions' in options) &&
    !faults.includes('members'),
);

const BUDGET = 120;

describe('every planted bug breaks a promise within the budget of seeds, with an anomaly that it must cause', () => {
  test.each(planted.map((bug) => [bug.name, bug] as const))('%s', { timeout: 120_000 }, (name, bug) =>
    expectFound(bug, { ...settings, ...over[name] }, BUDGET),
  );
});
