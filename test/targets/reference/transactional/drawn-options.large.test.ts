import { expect, test } from 'vitest';
import { transactional } from '../../../../targets/reference/transactional/target.js';
import { brokenClaims } from '../../broken-promises.js';

test('whatever the options are, what the store promises with them is kept', async () => {
  expect(await brokenClaims(transactional, { partitions: [1, 2] })).toEqual([]);
});
