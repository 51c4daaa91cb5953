import { describe, expect, test } from 'vitest';
import { defaultSettings, type RunSettings } from '../../../../src/run/settings.js';
import { bugs } from '../../../../targets/reference/transactional/bugs.js';
import { checkedSeeds } from '../../../run/checked-seeds.js';
import { expectFound } from '../../expect-found.js';

const settings: RunSettings = {
  ...defaultSettings,
  target: 'transactional',
  workload: 'txn-list-append',
  nodes: 3,
  faults: ['partition', 'clock', 'kill', 'pause'],
  seed: 'planted',
  timeLimitMs: 3_000,
};

const SEED_BUDGET = 60;

/** Number of seeds to run without a bug for each set of options. */
const SEEDS = 10;

describe('each planted bug causes one of its expected anomalies within the seed budget', () => {
  test.each(bugs.map((bug) => [bug.name, bug] as const))('%s', (_name, bug) => {
    const { workload = settings.workload, options = {} } = bug;
    return expectFound(bug, { ...settings, workload, options }, SEED_BUDGET);
  });
});

test.each([
  {},
  { isolation: 'read-uncommitted', partitions: 2 },
  { isolation: 'read-committed', partitions: 3 },
  { isolation: 'snapshot', partitions: 2 },
  { isolation: 'snapshot', reads: 'followers' },
  { isolation: 'serializable', reads: 'followers', conflicts: 'validation' },
  { reads: 'followers' },
  { partitions: 3 },
  { partitions: 2, conflicts: 'validation' },
])('without a bug, all claims hold with the options %j', async (options) => {
  for await (const { seed, verdict } of checkedSeeds({ ...settings, options }, SEEDS, {
    claimedOnly: true,
  })) {
    expect(verdict.valid, `seed ${seed}: ${verdict.reasons.join(' ')}`).not.toBe(false);
  }
});
