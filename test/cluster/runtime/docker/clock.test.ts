import { setTimeout as sleep } from 'node:timers/promises';
import { expect, test } from 'vitest';
import { clusterForTests } from './cluster-for-tests.js';
import { bodyOf } from './requests.js';
import { timed } from './timed.js';
import { describeWithDocker } from './with-docker.js';

describeWithDocker('clocks in containers', () => {
  const { cluster } = clusterForTests();

  /** Returns how far a node's clocks are from those of this process, and when that was measured. */
  async function clockOf(node: string): Promise<{ wall: number; monotonic: number; at: number }> {
    let best: { wall: number; monotonic: number; at: number; took: number } | undefined;
    // A slow response makes the moment of the reading uncertain, so the fastest one is used.
    for (let attempt = 0; attempt < 5 && !(best && best.took < 10); attempt++) {
      const before = { wall: Date.now(), monotonic: performance.now() };
      const body = await bodyOf(cluster, node, { type: 'clock' });
      const took = performance.now() - before.monotonic;
      if (best && best.took <= took) continue;
      best = {
        wall: (body['wall'] as number) - before.wall - took / 2,
        monotonic: (body['monotonic'] as number) - before.monotonic - took / 2,
        at: before.monotonic + took / 2,
        took,
      };
    }
    return best as NonNullable<typeof best>;
  }
  const near = (ms: number, tolerance = 25) => ({
    asymmetricMatch: (actual: number) => Math.abs(actual - ms) < tolerance,
    toString: () => `near ${ms}`,
  });
  const correct = { offsetMs: 0, driftPpm: 0 };

  test("setClock makes one node's wall clock jump forward or backward, and heals it", async () => {
    const before = await clockOf('n1');
    expect(before.wall).toEqual(near(0));
    for (const offsetMs of [5_000, -90, 3_600_000, -3_600_000]) {
      await timed(`set the clock to ${offsetMs} ms`, () =>
        cluster.faults.setClock('n1', { offsetMs, driftPpm: 0 }),
      );
      const { wall, monotonic } = await clockOf('n1');
      expect(wall).toEqual(near(offsetMs));
      expect(monotonic).toEqual(near(before.monotonic));
      expect((await clockOf('n2')).wall).toEqual(near(0));
    }
    await cluster.faults.setClock('n1', correct);
    expect((await clockOf('n1')).wall).toEqual(near(0));
  });

  test.each([200_000, -200_000, 50_000])(
    'setClock makes a wall clock drift by %i ppm from that moment on, without a jump',
    async (driftPpm) => {
      const before = await clockOf('n3');
      const startedAt = performance.now();
      await cluster.faults.setClock('n3', { offsetMs: 700, driftPpm });
      // The clock was set at some point during the call.
      const uncertainty = (Math.abs(driftPpm) / 1e6) * (performance.now() - startedAt);
      const drift = (time: number): number => (driftPpm / 1e6) * (time - startedAt);
      const first = await clockOf('n3');
      expect(first.wall).toEqual(near(700 + drift(first.at), 25 + uncertainty));
      await sleep(1_000);
      const { wall, monotonic, at } = await clockOf('n3');
      expect(wall).toEqual(near(700 + drift(at), 25 + uncertainty));
      expect(monotonic).toEqual(near(before.monotonic));
      await cluster.faults.setClock('n3', correct);
      expect((await clockOf('n3')).wall).toEqual(near(0));
    },
  );

  test('a skewed clock survives a kill, and drifts while the server is down', async () => {
    const startedAt = performance.now();
    await cluster.faults.setClock('n4', { offsetMs: -2_000, driftPpm: 100_000 });
    const uncertainty = 0.1 * (performance.now() - startedAt);
    await cluster.faults.kill(['n4'], 'kept');
    await sleep(500);
    await cluster.faults.restart(['n4']);
    const { wall, at } = await clockOf('n4');
    expect(wall).toEqual(near(-2_000 + 0.1 * (at - startedAt), 25 + uncertainty));
    await cluster.faults.kill(['n4'], 'kept');
    await cluster.faults.setClock('n4', { offsetMs: 40, driftPpm: 0 });
    await cluster.faults.restart(['n4']);
    expect((await clockOf('n4')).wall).toEqual(near(40));
    await cluster.faults.setClock('n4', correct);
  });

  test('the monitor reads the skew from a running or paused server, and nothing from one that is down', async () => {
    const read = async () => cluster.monitor?.clock('n5');
    await cluster.faults.setClock('n5', { offsetMs: 60_000, driftPpm: 0 });
    expect(await read()).toEqual(near(60_000, 1_000));
    await cluster.faults.pause(['n5']);
    await cluster.faults.setClock('n5', { offsetMs: -60_000, driftPpm: 0 });
    expect(await read()).toEqual(near(-60_000, 1_000));
    await expect.poll(() => cluster.monitor?.process('n5'), { timeout: 10_000 }).toBe('paused');
    await cluster.faults.resume(['n5']);
    expect((await clockOf('n5')).wall).toEqual(near(-60_000, 1_000));
    await cluster.faults.kill(['n5'], 'kept');
    expect(await read()).toBeUndefined();
  });
});
