import { setTimeout as sleep } from 'node:timers/promises';
import fc from 'fast-check';
import { expect, test } from 'vitest';
import { TimerQueue } from '../../../src/cluster/replica/timers.js';

const now = (): number => performance.now();

test('timers fire in deadline order with ties in creation order, and canceled ones do not fire', async () => {
  const timer = fc.record({ delay: fc.integer({ min: 0, max: 8 }), canceled: fc.boolean() });
  await fc.assert(
    fc.asyncProperty(fc.array(timer, { maxLength: 30 }), async (timers) => {
      // The clock is frozen while the timers are set, so that the expected order is exact.
      let frozen: number | undefined = now();
      const queue = new TimerQueue(() => frozen ?? now());
      const fired: number[] = [];
      const handles = timers.map(({ delay }, index) => queue.after(delay, () => fired.push(index)));
      timers.forEach(({ canceled }, index) => canceled && handles[index]?.cancel());
      frozen = undefined;
      await new Promise<void>((resolve) => queue.after(10, resolve));
      const expected = timers
        .map(({ delay, canceled }, index) => ({ delay, canceled, index }))
        .filter(({ canceled }) => !canceled)
        .sort((a, b) => a.delay - b.delay || a.index - b.index)
        .map(({ index }) => index);
      expect(fired).toEqual(expected);
    }),
    { numRuns: 40 },
  );
});

test('a shorter timer that is set later fires before a pending longer one', async () => {
  const queue = new TimerQueue(now);
  const fired: string[] = [];
  queue.after(60_000, () => fired.push('minute'));
  await new Promise<void>((resolve) => queue.after(3, resolve));
  queue.after(1, () => fired.push('soon'));
  await sleep(20);
  expect(fired).toEqual(['soon']);
  queue.clear();
});

test('clear cancels all timers, and new ones still fire', async () => {
  const queue = new TimerQueue(now);
  const fired: string[] = [];
  queue.after(2, () => fired.push('cleared'));
  queue.clear();
  queue.after(4, () => fired.push('after'));
  await sleep(25);
  expect(fired).toEqual(['after']);
});
