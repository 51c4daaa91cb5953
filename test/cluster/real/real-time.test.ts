import { setTimeout as sleep } from 'node:timers/promises';
import { describe, expect, test } from 'vitest';
import { RealTime } from '../../../src/cluster/real/real-time.js';

describe('RealTime', () => {
  test('now returns nanoseconds that never run backward', async () => {
    const time = new RealTime();
    const before = time.now();
    await sleep(30);
    const samples = Array.from({ length: 1_000 }, () => time.now());
    expect((samples[0] as number) - before).toBeGreaterThan(28e6);
    expect((samples[0] as number) - before).toBeLessThan(5e9);
    expect(samples).toEqual([...samples].sort((a, b) => a - b));
    expect(samples.every(Number.isInteger)).toBe(true);
  });

  test('after never fires early, and never fires if it was canceled', async () => {
    const time = new RealTime();
    let called = false;
    time.after(5, () => (called = true))();
    const from = time.now();
    const actedAt = await new Promise<number>((resolve) => time.after(12, () => resolve(time.now())));
    expect(actedAt - from).toBeGreaterThanOrEqual(12e6 - 1);
    expect(called).toBe(false);
  });

  test('run resolves on finish, and cancels everything that is pending', async () => {
    const time = new RealTime();
    const events: string[] = [];
    let guarded = (): void => {};
    await time.run((finish) => {
      time.after(5, finish);
      time.after(20, () => events.push('late timer'));
      guarded = time.guard(() => events.push('late callback'));
    });
    guarded();
    await sleep(40);
    expect(events).toEqual([]);
  });

  test.each<[string, (time: RealTime) => void]>([
    [
      'main itself',
      () => {
        throw new Error('oh');
      },
    ],
    [
      'a timer',
      (time) => {
        time.after(1, () => {
          throw new Error('oh');
        });
      },
    ],
    [
      'a guarded callback',
      (time) => {
        setImmediate(
          time.guard(() => {
            throw new Error('oh');
          }),
        );
      },
    ],
  ])('run rejects with an error thrown by %s', async (_where, main) => {
    const time = new RealTime();
    await expect(time.run(() => main(time))).rejects.toThrow('oh');
    // The failed run has ended, so the next one can begin.
    await time.run((finish) => finish());
  });

  test('run rejects with an error thrown by onSlice', async () => {
    const onSlice = (): void => {
      throw new Error('disk full');
    };
    await expect(new RealTime().run(() => {}, { onSlice })).rejects.toThrow('disk full');
  });

  test('run calls onSlice at intervals', async () => {
    const time = new RealTime();
    let slices = 0;
    await time.run((finish) => void time.after(350, finish), { onSlice: () => slices++ });
    expect(slices).toBeGreaterThanOrEqual(2);
    expect(slices).toBeLessThanOrEqual(4);
  });

  test("run rejects with the signal's reason, whether it is aborted before or during the run", async () => {
    const reason = new Error('interrupted');
    const time = new RealTime();
    let hasStarted = false;
    await expect(time.run(() => (hasStarted = true), { signal: AbortSignal.abort(reason) })).rejects.toBe(
      reason,
    );
    expect(hasStarted).toBe(false);
    const controller = new AbortController();
    const events: string[] = [];
    const run = time.run(() => void time.after(20, () => events.push('late')), { signal: controller.signal });
    controller.abort(reason);
    await expect(run).rejects.toBe(reason);
    await sleep(30);
    expect(events).toEqual([]);
  });

  test('run rejects while another run is in progress', async () => {
    const time = new RealTime();
    const first = time.run((finish) => void time.after(10, finish));
    await expect(time.run(() => {})).rejects.toThrow('A run is already in progress');
    await first;
  });
});
