import { setTimeout as sleep } from 'node:timers/promises';
import { expect, test } from 'vitest';
import type { LinkCounters } from '../../../../src/api/monitor.js';
import { loss } from '../../../../src/nemesis/links.js';
import { clusterForTests, nodes } from './cluster-for-tests.js';
import { bodyOf, send, untilReachable } from './requests.js';
import { timed } from './timed.js';
import { describeWithDocker } from './with-docker.js';

describeWithDocker('lossy and slow links in containers', () => {
  const { cluster } = clusterForTests();

  test('packet loss slows a link down until it is healed', async () => {
    const share = 0.7;
    const mean = async (): Promise<number> => {
      const rounds = 10;
      const startedAt = performance.now();
      for (let round = 0; round < rounds; round++) {
        await send(cluster, 'n1', { type: 'ask', node: 'n2' }, 1_000);
      }
      return (performance.now() - startedAt) / rounds;
    };
    await untilReachable(cluster, 'n1', 'n2');
    const healthyMs = await mean();
    const heal = await loss.inject(
      { ...cluster.faults, adminCommand: () => {}, nextSequenceNumber: () => 0 },
      {
        links: [
          ['n1', 'n2'],
          ['n2', 'n1'],
        ],
        share,
      },
    );
    // TCP retransmits lost packets with exponential backoff.
    expect(await mean()).toBeGreaterThan(healthyMs + 100);
    await heal();
    for (const [from, other] of [
      ['n1', 'n2'],
      ['n2', 'n1'],
    ] as const)
      await untilReachable(cluster, from, other);
    expect(await mean()).toBeLessThan(healthyMs + 100);
  });

  test.each([
    ['requests', ['clients', 'n2']],
    ['responses', ['n2', 'clients']],
  ] as const)('a client partition drops %s while other nodes still reach the node', async (_, link) => {
    await cluster.faults.partition([link]);
    expect(await send(cluster, 'n2', { type: 'echo' }, 300)).toEqual({ kind: 'timeout' });
    for (const other of nodes.filter((node) => node !== 'n2')) await untilReachable(cluster, other, 'n2');
    await cluster.faults.heal([link]);
    const deadline = performance.now() + 5_000;
    for (;;) {
      const { kind } = await send(cluster, 'n2', { type: 'echo' }, 1_000);
      if (kind === 'reply') break;
      expect(performance.now(), 'clients still do not reach n2').toBeLessThan(deadline);
    }
  });

  test('a slow link delays one direction, and a clogged link holds everything until it is released', async () => {
    const { faults } = cluster;
    const tripMs = async (): Promise<number> => {
      const startedAt = performance.now();
      await bodyOf(cluster, 'n1', { type: 'ask', node: 'n2' });
      return performance.now() - startedAt;
    };
    await untilReachable(cluster, 'n1', 'n2');
    await timed('slow a link for the first time', () =>
      faults.impair([['n2', 'n1']], { latencyFactor: 100 }),
    );
    const trips: number[] = [];
    for (let round = 0; round < 5; round++) trips.push(await tripMs());
    // Each response takes 50 to 150 ms.
    expect(Math.min(...trips)).toBeGreaterThanOrEqual(50);
    await faults.addLatency?.(['n1', 'n2'], 200);
    expect(await tripMs()).toBeGreaterThanOrEqual(250);
    await timed('heal a link', () => faults.addLatency?.(['n1', 'n2'], 0));
    await faults.impair([['n2', 'n1']], { latencyFactor: 1, clogged: 'at-once' });
    const held = tripMs();
    await sleep(400);
    await faults.impair([['n2', 'n1']], { clogged: false });
    expect(await held).toBeGreaterThanOrEqual(400);
    expect(Math.min(await tripMs(), await tripMs(), await tripMs())).toBeLessThan(50);
  });

  test.each([
    ['n1', 'n2'],
    ['clients', 'n1'],
    ['n1', 'clients'],
  ] as const)('the counters of the link from %s to %s show what each fault did', async (...link) => {
    const { faults, monitor } = cluster;
    const read = async (): Promise<LinkCounters> => (await monitor?.links([link])) as LinkCounters;
    await untilReachable(cluster, 'n1', 'n2');
    const before = await read();
    await faults.impair([link], { latencyFactor: 100 });
    const startedAt = performance.now();
    await bodyOf(cluster, 'n1', { type: 'ask', node: 'n2' });
    expect(performance.now() - startedAt).toBeGreaterThanOrEqual(50);
    await faults.impair([link], { latencyFactor: 1 });
    const slowed = await read();
    expect(slowed.sent).toBeGreaterThan(before.sent);
    expect(slowed.delayed).toBeGreaterThan(before.delayed);
    expect(slowed.dropped).toBe(before.dropped);
    await faults.partition([link]);
    await send(cluster, 'n1', { type: 'ask', node: 'n2' }, 200);
    await faults.heal([link]);
    const healed = await read();
    expect(healed.dropped).toBeGreaterThan(slowed.dropped);
    expect(healed.delayed).toBe(slowed.delayed);
  });

  test('impair rejects a fault that containers do not support', async () => {
    await expect(cluster.faults.impair([['n1', 'n2']], { corruption: 0.5 })).rejects.toThrow(
      'cannot be corrupted',
    );
  });
});
