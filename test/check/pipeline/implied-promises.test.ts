import { expect, test } from 'vitest';
import { weakerThan, withImplied } from '../../../src/check/pipeline/hierarchy.js';

test('a promise of linearizability includes all guarantees that follow from it, with the reason', () => {
  const claims = withImplied([
    { guarantee: 'linearizability', because: 'quorums overlap' },
    { guarantee: 'write-quorum', because: 'it waits', copies: 3 },
  ]);
  expect(claims.map(({ guarantee }) => guarantee).sort()).toEqual(
    ['linearizability', 'write-quorum', ...weakerThan('linearizability')].sort(),
  );
  expect(claims).toContainEqual({
    guarantee: 'pram',
    because: 'it follows from linearizability: quorums overlap',
  });
});

test('a promise keeps its own reason, and implies no stronger one', () => {
  const claims = [{ guarantee: 'read-your-writes', because: 'clients stay with their node' }] as const;
  expect(withImplied(claims)).toEqual(claims);
});
