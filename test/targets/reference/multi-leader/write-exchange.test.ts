import fc from 'fast-check';
import { expect, test } from 'vitest';
import { CausalDelivery } from '../../../../targets/reference/multi-leader/write-exchange.js';
import type { Write } from '../../../../targets/reference/multi-leader/write.js';
import { dominates, type VersionVector, withDot } from '../../../../targets/reference/parts/crdt.js';

const writeOf = (origin: string, number: number, after: VersionVector): Write => ({
  ...{ origin, number, after },
  ...{ key: 'x', f: 'write', stamp: 0, value: `${origin}${number}` },
});

/** Writes of three leaders, each of which depends on some earlier ones. */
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
        const dependency = all[index];
        if (dependency)
          for (const [node, number] of Object.entries(withDot(dependency.after, dependency)))
            after = withDot(after, { origin: node, number });
      }
      const write = writeOf(origin, (after[origin] ?? 0) + 1, after);
      all.push(write);
      seen[origin] = withDot(after, write);
    }
    return all;
  });

test('in any arrival order, each write is applied exactly once, after its dependencies', () => {
  fc.assert(
    fc.property(
      writes.chain((all) =>
        fc.shuffledSubarray(all, { minLength: all.length }).map((order) => ({ all, order })),
      ),
      ({ all, order }) => {
        const applied: Write[] = [];
        let seen: VersionVector = {};
        const delivery = new CausalDelivery(true, (write) => {
          expect(dominates(seen, write.after)).toBe(true);
          seen = withDot(seen, write);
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

test('without causal delivery, writes are applied in arrival order', () => {
  const applied: number[] = [];
  const delivery = new CausalDelivery(false, ({ number }) => applied.push(number));
  expect(delivery.deliver(writeOf('a', 2, { a: 1 }))).toBe(true);
  expect(delivery.deliver(writeOf('a', 1, {}))).toBe(true);
  expect(applied).toEqual([2, 1]);
});
