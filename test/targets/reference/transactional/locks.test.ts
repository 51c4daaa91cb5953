import fc from 'fast-check';
import { expect, test } from 'vitest';
import { type LockMode, Locks } from '../../../../targets/reference/transactional/locks.js';

test('an exclusive lock has one holder, and rivals are those who are in the way', () => {
  const owner = fc.constantFrom('a', 'b', 'c');
  const lock = fc.constantFrom('x', 'y');
  const mode = fc.constantFrom<LockMode>('shared', 'exclusive');
  const request = fc.record({ owner, lock, mode, releases: fc.boolean() });
  fc.assert(
    fc.property(fc.array(request, { maxLength: 30 }), (requests) => {
      const locks = new Locks();
      let held: { readonly owner: string; readonly lock: string; readonly mode: LockMode }[] = [];
      for (const { releases, ...wanted } of requests) {
        const inTheWay = held.filter(
          (one) =>
            one.owner !== wanted.owner &&
            one.lock === wanted.lock &&
            (one.mode === 'exclusive' || wanted.mode === 'exclusive'),
        );
        const rivals = locks.rivals(wanted.owner, wanted.lock, wanted.mode);
        expect([...rivals].sort()).toEqual([...new Set(inTheWay.map((one) => one.owner))].sort());
        if (releases) {
          locks.release(wanted.owner);
          held = held.filter((one) => one.owner !== wanted.owner);
        } else if (rivals.length === 0) {
          locks.take(wanted.owner, wanted.lock, wanted.mode);
          held.push(wanted);
        }
      }
    }),
  );
});
