import { expect, test } from 'vitest';
import { ClockObserver } from '../../../src/nemesis/verification/clocks.js';
import type { Context } from '../../../src/nemesis/verification/observer.js';

/** Observes a drift of -10% on a node that takes 100 ms to read its clock, and is then killed. */
async function findingsOf(readingMs: number) {
  let nowMs = 0;
  const readings = [readingMs];
  const clock = (): Promise<number | undefined> => {
    nowMs += 100;
    return Promise.resolve(readings.shift());
  };
  const observer = new ClockObserver({
    cluster: 'docker',
    monitor: { clock, confirm: () => undefined },
    nowMs: () => nowMs,
    responses: { collect: () => undefined },
    active: { intended: () => 'down' },
    fault: { clocks: new Set() },
  } as unknown as Context);
  await observer.set('n1', { offsetMs: 0, driftPpm: -100_000 }, () => void (nowMs += 20));
  await observer.beforeHealing();
  return observer.afterHealing();
}

test('a drifting clock may have been read at any moment until the response arrived', async () => {
  for (const skewMs of [-2, -7, -12]) expect(await findingsOf(skewMs)).toEqual([{ measured: { skewMs } }]);
  for (const skewMs of [0, 7, -30]) {
    expect(await findingsOf(skewMs)).toMatchObject([{ none: { kind: 'clock-unchanged' } }]);
  }
});
