import { expect, test } from 'vitest';
import { transactional } from '../../../../targets/reference/transactional/target.js';
import { violatedClaims } from '../../violated-claims.js';

test('all claims hold under random options', async () => {
  expect(await violatedClaims(transactional, { partitions: [1, 2] })).toEqual([]);
});
