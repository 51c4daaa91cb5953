import { setTimeout as sleep } from 'node:timers/promises';
import { expect, test } from 'vitest';
import { clusterForTests } from './cluster-for-tests.js';
import { bodyOf } from './requests.js';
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
