import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { LinkCondition } from '../../../src/cluster/relay/link-condition.js';
import { GIVEN_UP_AFTER_MS, Transmission } from '../../../src/cluster/relay/transmission.js';

beforeEach(() => vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout', 'performance'] }));
afterEach(() => vi.useRealTimers());

/** Sends data at 0 ms. Returns an object that gets the times of arrival and of giving up, in milliseconds. */
function sent(link: LinkCondition): { arrivedAt?: number; givenUpAt?: number } {
  const began = performance.now();
  const seen: { arrivedAt?: number; givenUpAt?: number } = {};
  new Transmission([link], {
    arrived: () => (seen.arrivedAt = performance.now() - began),
    givenUp: () => (seen.givenUpAt ??= performance.now() - began),
  }).send(0);
  return seen;
}

test('data arrive at once over a link without faults', () => {
  const seen = sent(new LinkCondition());
  vi.advanceTimersByTime(0);
  expect(seen).toEqual({ arrivedAt: 0 });
});

test('data arrive within a second after the last of several cuts is healed', () => {
  const link = new LinkCondition();
  link.cut();
  link.cut();
  const seen = sent(link);
  vi.advanceTimersByTime(3_000);
  link.heal();
  vi.advanceTimersByTime(2_000);
  expect(seen).toEqual({});
  link.heal();
  vi.advanceTimersByTime(1_000);
  expect(seen.arrivedAt).toBeGreaterThanOrEqual(5_000);
});

test('a sender gives up its data after a long cut, but they still arrive when it is healed', () => {
  const link = new LinkCondition();
  link.cut();
  const seen = sent(link);
  vi.advanceTimersByTime(GIVEN_UP_AFTER_MS + 2_000);
  expect(seen.givenUpAt).toBeGreaterThan(GIVEN_UP_AFTER_MS);
  expect(seen.arrivedAt).toBeUndefined();
  link.heal();
  vi.advanceTimersByTime(1_000);
  expect(seen.arrivedAt).toBeDefined();
});

test('a clogged link holds back data without a limit, and delivers them when it is released', () => {
  const link = new LinkCondition();
  link.impair({ clogged: 'at-once' });
  const seen = sent(link);
  vi.advanceTimersByTime(10 * GIVEN_UP_AFTER_MS);
  expect(seen).toEqual({});
  link.impair({ clogged: false });
  vi.advanceTimersByTime(0);
  expect(seen).toEqual({ arrivedAt: 10 * GIVEN_UP_AFTER_MS });
});

test('loss delays about its share of the data, and all of them arrive', () => {
  const link = new LinkCondition();
  link.impair({ loss: 0.5 });
  const all = Array.from({ length: 400 }, () => sent(link));
  vi.advanceTimersByTime(0);
  const atOnce = all.filter(({ arrivedAt }) => arrivedAt === 0).length;
  expect(atOnce).toBeGreaterThan(120);
  expect(atOnce).toBeLessThan(280);
  link.impair({ loss: 0 });
  vi.advanceTimersByTime(1_000);
  expect(all.every(({ arrivedAt }) => arrivedAt !== undefined)).toBe(true);
});

test('a slow link delays data by about its factor, by one second at most', () => {
  const link = new LinkCondition();
  expect(link.drawDelayMs()).toBe(0);
  link.impair({ latencyFactor: 50 });
  const drawn = Array.from({ length: 100 }, () => link.drawDelayMs());
  expect(Math.min(...drawn)).toBeGreaterThanOrEqual(25);
  expect(Math.max(...drawn)).toBeLessThanOrEqual(75);
  expect(new Set(drawn).size).toBeGreaterThan(1);
  link.impair({ latencyFactor: 5_000 });
  expect(link.drawDelayMs()).toBe(1_000);
  expect(link.isSound).toBe(false);
  link.impair({ latencyFactor: 1 });
  expect(link.isSound).toBe(true);
});
