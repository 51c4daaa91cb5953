import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { GIVE_UP_MS, LinkCondition, Transmission } from '../../../../src/cluster/network/proxy/link.js';

beforeEach(() => vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout', 'performance'] }));
afterEach(() => vi.useRealTimers());

/** Transmits at 0 ms. Returns an object that receives the times of arrival and of giving up. */
function sent(link: LinkCondition): { arrivedAt?: number; givenUpAt?: number } {
  const startedAt = performance.now();
  const seen: { arrivedAt?: number; givenUpAt?: number } = {};
  new Transmission([link], {
    onArrival: () => (seen.arrivedAt = performance.now() - startedAt),
    onGiveUp: () => (seen.givenUpAt ??= performance.now() - startedAt),
  }).send(0);
  return seen;
}

test('data arrives immediately over a healthy link', () => {
  const seen = sent(new LinkCondition());
  vi.advanceTimersByTime(0);
  expect(seen).toEqual({ arrivedAt: 0 });
});

test('data arrives within a second after the last of several partitions heals', () => {
  const link = new LinkCondition();
  link.change({ cut: true });
  link.change({ cut: true });
  const seen = sent(link);
  vi.advanceTimersByTime(3_000);
  link.change({ cut: false });
  vi.advanceTimersByTime(2_000);
  expect(seen).toEqual({});
  link.change({ cut: false });
  vi.advanceTimersByTime(1_000);
  expect(seen.arrivedAt).toBeGreaterThanOrEqual(5_000);
});

test('a sender gives up after a long partition, but the transmission still completes after healing', () => {
  const link = new LinkCondition();
  link.change({ cut: true });
  const seen = sent(link);
  vi.advanceTimersByTime(GIVE_UP_MS + 2_000);
  expect(seen.givenUpAt).toBeGreaterThan(GIVE_UP_MS);
  expect(seen.arrivedAt).toBeUndefined();
  link.change({ cut: false });
  vi.advanceTimersByTime(1_000);
  expect(seen.arrivedAt).toBeDefined();
});

test('a clogged link holds data indefinitely, and delivers it on release', () => {
  const link = new LinkCondition();
  link.change({ clogged: 'at-once' });
  const seen = sent(link);
  vi.advanceTimersByTime(10 * GIVE_UP_MS);
  expect(seen).toEqual({});
  link.change({ clogged: false });
  vi.advanceTimersByTime(0);
  expect(seen).toEqual({ arrivedAt: 10 * GIVE_UP_MS });
});

test('loss delays the expected fraction of transmissions, and all of them arrive', () => {
  const link = new LinkCondition();
  link.change({ loss: 0.5 });
  const all = Array.from({ length: 400 }, () => sent(link));
  vi.advanceTimersByTime(0);
  const immediate = all.filter(({ arrivedAt }) => arrivedAt === 0).length;
  expect(immediate).toBeGreaterThan(120);
  expect(immediate).toBeLessThan(280);
  link.change({ loss: 0 });
  vi.advanceTimersByTime(1_000);
  expect(all.every(({ arrivedAt }) => arrivedAt !== undefined)).toBe(true);
});

test('a slow link delays data in proportion to its factor, up to one second', () => {
  const link = new LinkCondition();
  expect(link.drawDelayMs()).toBe(0);
  link.change({ latencyFactor: 50 });
  const drawn = Array.from({ length: 100 }, () => link.drawDelayMs());
  expect(Math.min(...drawn)).toBeGreaterThanOrEqual(25);
  expect(Math.max(...drawn)).toBeLessThanOrEqual(75);
  expect(new Set(drawn).size).toBeGreaterThan(1);
  link.change({ latencyFactor: 5_000 });
  expect(link.drawDelayMs()).toBe(1_000);
  expect(link.isTransparent).toBe(false);
  link.change({ latencyFactor: 1 });
  expect(link.isTransparent).toBe(true);
});
