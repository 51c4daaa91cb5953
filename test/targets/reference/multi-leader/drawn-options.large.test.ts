import { expect, test } from 'vitest';
import { multiLeader } from '../../../../targets/reference/multi-leader/target.js';
import { brokenClaims } from '../../broken-promises.js';

test('whatever the options are, what the store promises with them is kept', async () => {
  expect(await brokenClaims(multiLeader)).toEqual([]);
});
