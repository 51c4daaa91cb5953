import { expect, test } from 'vitest';
import type { LinkState } from '../../../../../src/cluster/network/link-state.js';
import { laneRules } from '../../../../../src/cluster/runtime/docker/agent/network.js';

const faultRules = (state: LinkState): string[] =>
  laneRules(2, state)
    .slice(2)
    .map((statement) => statement.replace('add rule inet splitbrain lane2 ', ''));

test('a healthy lane only counts its packets', () => {
  expect(laneRules(2, { partitions: 0, loss: 0, latencyFactor: 1, clogged: false })).toEqual([
    'flush chain inet splitbrain lane2',
    'add rule inet splitbrain lane2 counter name sent2',
  ]);
});

test('a lossy lane drops its fraction of the packets, however small', () => {
  expect(faultRules({ loss: 0.25 })).toEqual(['numgen random mod 1000 <= 249 counter name dropped2 drop']);
  expect(faultRules({ loss: 1e-6 })).toEqual(['numgen random mod 1000 <= 0 counter name dropped2 drop']);
});

test('inter-region latency delays packets without counting as a fault', () => {
  expect(faultRules({ distanceMs: 20 })).toEqual(['meta mark set 3']);
  expect(faultRules({ latencyFactor: 5 })).toEqual(['counter name delayed2', 'meta mark set 3']);
});
