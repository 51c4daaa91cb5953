import { expect, test } from 'vitest';
import { multiLeader } from '../../../../targets/reference/multi-leader/target.js';
import { violatedClaims } from '../../violated-claims.js';

test('all claims hold under random options', async () => {
  expect(await violatedClaims(multiLeader)).toEqual([]);
});
