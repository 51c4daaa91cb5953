import { expect, test } from 'vitest';
import { claims, options } from '../../../../targets/databases/cassandra/options.js';

test.each([
  ['regular-register', true, { reads: 'local-quorum', writes: 'local-quorum' }],
  ['regular-register', false, { reads: 'local-quorum', writes: 'local-quorum', dataCenters: 2 }],
  ['regular-register', true, { reads: 'local-quorum', writes: 'each-quorum', dataCenters: 2 }],
  ['regular-register', false, { reads: 'local-quorum', writes: 'quorum', dataCenters: 2 }],
  ['linearizability', true, { reads: 'serial', writes: 'serial', dataCenters: 2 }],
  ['linearizability', false, { reads: 'local-serial', writes: 'local-serial', dataCenters: 2 }],
  ['monotonic-reads', true, { writes: 'one' }],
  ['monotonic-reads', false, { writes: 'one', readRepair: false }],
])('six nodes claim %s: %s with %j', (name, isClaimed, given) => {
  expect(claims(options.parse(given), 6).some(({ guarantee }) => guarantee === name)).toBe(isClaimed);
});
