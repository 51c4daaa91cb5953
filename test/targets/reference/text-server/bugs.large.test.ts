import { describe, expect, test } from 'vitest';
import { defaultSettings, type RunSettings } from '../../../../src/run/settings.js';
import { bugs } from '../../../../targets/reference/text-server/bugs.js';
import { checkedSeeds } from '../../../run/checked-seeds.js';
import { expectFound } from '../../expect-found.js';

const settings: RunSettings = {
  ...defaultSettings,
  target: 'text-server',
  workload: 'text',
  nodes: 3,
  faults: ['partition', 'kill', 'pause', 'loss'],
  seed: 'texts',
  timeLimitMs: 3_000,
};

describe('each planted bug violates a claim', () => {
  test.each(bugs.map((bug) => [bug.name, bug] as const))('%s', (_name, bug) =>
    expectFound(bug, settings, 20),
  );
});

test('without a bug, all claims hold', async () => {
  for await (const { seed, verdict } of checkedSeeds(settings, 30, { claimedOnly: true })) {
    expect(verdict.valid, `seed ${seed}: ${verdict.reasons.join(' ')}`).not.toBe(false);
  }
});
