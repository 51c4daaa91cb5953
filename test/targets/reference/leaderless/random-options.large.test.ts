import { expect, test } from 'vitest';
import { leaderless } from '../../../../targets/reference/leaderless/target.js';
import { violatedClaims } from '../../violated-claims.js';

test('all claims hold under random options', async () => {
  expect(
    await violatedClaims(leaderless, {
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
