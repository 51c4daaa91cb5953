import { expect, test } from 'vitest';
import { type Host, withGlobalsOf } from '../../src/api/host.js';

const host = {
  clock: { wall: () => 86_400_000.5, monotonic: () => 7 },
  random: () => 0.5,
} as unknown as Host;

test('third-party code gets its time and random numbers from the host', () => {
  const seen = withGlobalsOf(host, () => [
    ...[Date.now(), new Date().toISOString(), new Date(0).getTime(), performance.now(), Math.random()],
    [...crypto.getRandomValues(new Uint8Array(2))],
  ]);
  expect(seen).toEqual([86_400_000, '1970-01-02T00:00:00.000Z', 0, 7, 0.5, [128, 128]]);
});

test('the globals are restored afterward, even if the code throws', () => {
  const before = [Date, performance, crypto, Math.random];
  expect(() =>
    withGlobalsOf(host, () => {
      throw new Error('oh');
    }),
  ).toThrow('oh');
  expect([Date, performance, crypto, Math.random]).toEqual(before);
  expect(Date.now()).toBeGreaterThan(1e12);
});
