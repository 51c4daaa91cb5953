import { expect, test } from 'vitest';
import { leaderless } from '../../../../targets/reference/leaderless/target.js';
import { brokenClaims } from '../../broken-promises.js';

test('whatever the options are, what the store promises with them is kept', async () => {
  expect(
    await brokenClaims(leaderless, {
      replicationFactor: [0, 3],
      w: [0, 1, 2, 3],
      r: [0, 1, 2, 3],
      antiEntropyMs: [0, 50, 300],
      hintTtlMs: [0, 200],
      tombstoneMs: [0, 500],
      spares: [0, 1],
      phaseTimeoutMs: [150, 900],
    }),
  ).toEqual([]);
});
