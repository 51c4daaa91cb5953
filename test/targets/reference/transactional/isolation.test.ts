import fc from 'fast-check';
import { expect, test } from 'vitest';
import { type LockMode, LockTable } from '../../../../targets/reference/transactional/isolation.js';

test('the blockers of a request are the other holders with a conflicting mode', () => {
  const owner = fc.constantFrom('a', 'b', 'c');
  const lock = fc.constantFrom('x', 'y');
  const mode = fc.constantFrom<LockMode>('shared', 'exclusive');
  const request = fc.record({ owner, lock, mode, releases: fc.boolean() });
  fc.assert(
    fc.property(fc.array(request, { maxLength: 30 }), (requests) => {
      const locks = new LockTable();
      let held: { readonly owner: string; readonly lock: string; readonly mode: LockMode }[] = [];
      for (const { releases, ...wanted } of requests) {
        const conflicting = held.filter(
          (grant) =>
            grant.owner !== wanted.owner &&
            grant.lock === wanted.lock &&
            (grant.mode === 'exclusive' || wanted.mode === 'exclusive'),
        );
        const blockers = locks.blockers(wanted.owner, wanted.lock, wanted.mode);
        expect([...blockers].sort()).toEqual([...new Set(conflicting.map((grant) => grant.owner))].sort());
        if (releases) {
          locks.releaseAll(wanted.owner);
          held = held.filter((grant) => grant.owner !== wanted.owner);
        } else if (blockers.length === 0) {
          locks.grant(wanted.owner, wanted.lock, wanted.mode);
          held.push(wanted);
        }
      }
    }),
  );
});
