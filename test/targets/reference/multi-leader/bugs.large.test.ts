import { describe, expect, test } from 'vitest';
import { defaultSettings, type RunSettings } from '../../../../src/run/settings.js';
import { bugs } from '../../../../targets/reference/multi-leader/bugs.js';
import { checkedSeeds } from '../../../run/checked-seeds.js';
import { expectFound } from '../../expect-found.js';
import { isNightly } from '../../../nightly.js';

const settings: RunSettings = {
  ...defaultSettings,
  target: 'multi-leader',
  workload: 'register',
  // With few keys every lost write is soon overwritten.
  workloadOptions: { keys: 200 },
  faults: ['partition', 'clock', 'kill', 'pause'],
  seed: 'planted',
  timeLimitMs: 5_000,
  rate: 400,
};

const SEED_BUDGET = 60;

/** Number of seeds to run without a bug for each set of options. */
const SEEDS = isNightly ? 20 : 5;

describe('each planted bug causes one of its expected anomalies within the seed budget', () => {
  test.each(bugs.map((bug) => [bug.name, bug] as const))('%s', (_name, bug) => {
    const { workload = settings.workload, options = {} } = bug;
    const workloadOptions = workload === settings.workload ? settings.workloadOptions : {};
    return expectFound(bug, { ...settings, workload, workloadOptions, options }, SEED_BUDGET);
  });
});

test.each([{}, { topology: 'ring' }, { topology: 'star' }, { topology: 'tree', delivery: 'arrival' }])(
  'without a bug, all claims hold with the options %j',
  async (options) => {
    for (const keys of [5, 200]) {
      for await (const { seed, verdict } of checkedSeeds(
        { ...settings, workloadOptions: { keys }, options },
        SEEDS,
        {
          claimedOnly: true,
        },
      )) {
        expect(verdict.valid, `seed ${seed}: ${verdict.reasons.join(' ')}`).not.toBe(false);
      }
    }
  },
);
