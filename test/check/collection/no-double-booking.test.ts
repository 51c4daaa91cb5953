import fc from 'fast-check';
import { expect, test } from 'vitest';
import { noDoubleBooking } from '../../../src/check/collection/uniqueness.js';
import type { Value } from '../../../src/history/event.js';
import { type Draft, makeHistory } from '../make-history.js';

const book = (time: number, key: string, value: Value, type: 'ok' | 'fail' = 'ok'): Draft => ({
  ...{ process: time, f: 'book', key, value, input: value, type },
  ...{ invoked: 10 * time, ended: 10 * time + 5 },
});
const check = (...drafts: readonly Draft[]) =>
  noDoubleBooking.check(makeHistory(...drafts), { minEvidence: 1, maxAnomalies: 1000 });

test('bookings may be adjacent, or for different rooms', () => {
  const { holds } = check(
    book(1, 'blue', { from: 9, to: 10 }),
    book(2, 'blue', { from: 10, to: 11 }),
    book(3, 'red', { from: 9, to: 11 }),
    book(4, 'blue', { from: 9, to: 11 }, 'fail'),
  );
  expect(holds).toBe(true);
});

test('a booking without a period excludes all other clients', () => {
  expect(check(book(1, 'ann', null), book(2, 'ann', null)).holds).toBe(false);
});

test('dates overlap like numbers, and unparsable periods are not checked', () => {
  const june = { from: '2026-06-01', to: '2026-06-08' };
  expect(check(book(1, 'flat', june), book(2, 'flat', { ...june, from: '2026-06-07' })).holds).toBe(false);
  expect(check(book(1, 'flat', june), book(2, 'flat', { ...june, from: 'Monday' })).anomalies).toEqual([]);
  expect(check(book(1, 'flat', { from: 5, to: 5 }), book(2, 'flat', { from: 1, to: 9 })).anomalies).toEqual(
    [],
  );
});

test('a client may book twice, and a booking that returns false is ignored', () => {
  const [own, again] = [book(1, 'blue', null), { ...book(2, 'blue', null), process: 1 }];
  expect(check(own, again).anomalies).toEqual([]);
  expect(check(own, again, book(3, 'blue', null)).anomalies).toHaveLength(1);
  expect(check(own, { ...book(2, 'blue', null), value: false }).anomalies).toEqual([]);
});

test('there is an anomaly exactly when two bookings overlap', () => {
  const time = fc
    .tuple(fc.nat({ max: 20 }), fc.integer({ min: 1, max: 4 }))
    .map(([from, length]) => ({ from, to: from + length }));
  fc.assert(
    fc.property(fc.array(time, { minLength: 2, maxLength: 8 }), (times) => {
      const overlap = times.some((time, index) =>
        times.slice(index + 1).some((other) => time.from < other.to && other.from < time.to),
      );
      expect(check(...times.map((time, index) => book(index, 'room', time))).holds).toBe(!overlap);
    }),
  );
});
