import fc from 'fast-check';
import { expect, test } from 'vitest';
import { CausalDelivery } from '../../../../targets/reference/multi-leader/delivery.js';
import type { Write } from '../../../../targets/reference/multi-leader/write.js';
import {
  includesAll,
  type VersionVector,
  withWrite,
} from '../../../../targets/reference/parts/version-vector.js';

const writeOf = (origin: string, number: number, after: VersionVector): Write => ({
  ...{ origin, number, after },
  ...{ key: 'x', f: 'write', stamp: 0, value: `${origin}${number}` },
});

/** Writes of three leaders, each of which has seen some of those before. */
const writes = fc
  .array(fc.record({ leader: fc.nat({ max: 2 }), sees: fc.array(fc.nat({ max: 20 }), { maxLength: 3 }) }), {
    maxLength: 12,
  })
  .map((drafts) => {
    const all: Write[] = [];
    const seen: Record<string, VersionVector> = {};
    for (const { leader, sees } of drafts) {
      const origin = 'abc'.charAt(leader);
      let after = seen[origin] ?? {};
      for (const index of sees) {
        const other = all[index];
        if (other)
          for (const [one, number] of Object.entries(withWrite(other.after, other)))
            after = withWrite(after, { origin: one, number });
      }
      const write = writeOf(origin, (after[origin] ?? 0) + 1, after);
      all.push(write);
      seen[origin] = withWrite(after, write);
    }
    return all;
  });

test('whatever order writes arrive in, each is applied once, and after all that its leader had seen', () => {
  fc.assert(
    fc.property(
      writes.chain((all) =>
        fc.shuffledSubarray(all, { minLength: all.length }).map((order) => ({ all, order })),
      ),
      ({ all, order }) => {
        const applied: Write[] = [];
        let seen: VersionVector = {};
        const delivery = new CausalDelivery(true, (write) => {
          expect(includesAll(seen, write.after)).toBe(true);
          seen = withWrite(seen, write);
          applied.push(write);
        });
        for (const write of order) delivery.deliver(write);
        expect(new Set(applied)).toEqual(new Set(all));
        expect(applied).toHaveLength(all.length);
        expect(delivery.seen).toEqual(seen);
      },
    ),
  );
});

test('without waiting, writes are applied as they arrive', () => {
  const applied: number[] = [];
  const delivery = new CausalDelivery(false, ({ number }) => applied.push(number));
  expect(delivery.deliver(writeOf('a', 2, { a: 1 }))).toBe(true);
  expect(delivery.deliver(writeOf('a', 1, {}))).toBe(true);
  expect(applied).toEqual([2, 1]);
});
