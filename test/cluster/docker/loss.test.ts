import { setTimeout as sleep } from 'node:timers/promises';
import { expect, test } from 'vitest';
import { loss } from '../../../src/nemesis/loss.js';
import { ask, bodyOf, untilHeard } from './ask.js';
import { clusterForTests, nodes } from './cluster-for-tests.js';
import { timed } from './timed.js';
import { describeWithDocker } from './with-docker.js';

describeWithDocker('lossy and slow links in containers', () => {
  const { cluster } = clusterForTests();

  test('lost packets make a link slower, and it is fast again when it is healed', async () => {
    const share = 0.7;
    const mean = async (): Promise<number> => {
      const rounds = 10;
      const began = performance.now();
      for (let round = 0; round < rounds; round++) {
        await ask(cluster, 'n1', { type: 'ask', node: 'n2' }, 1_000);
      }
      return (performance.now() - began) / rounds;
    };
    await untilHeard(cluster, 'n1', 'n2');
    const sound = await mean();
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
    // TCP sends lost packets again, after longer and longer pauses.
    expect(await mean()).toBeGreaterThan(sound + 100);
    await heal();
    for (const [one, other] of [
      ['n1', 'n2'],
      ['n2', 'n1'],
    ] as const)
      await untilHeard(cluster, one, other);
    expect(await mean()).toBeLessThan(sound + 100);
  });

  test('a loss of all packets cuts only the given direction of the link', async () => {
    await cluster.faults.impair([['n1', 'n2']], { loss: 1 });
    expect(await ask(cluster, 'n1', { type: 'ask', node: 'n2' }, 300)).toEqual({ kind: 'timeout' });
    expect(await bodyOf(cluster, 'n1', { type: 'ask', node: 'n3' })).toBeDefined();
    await cluster.faults.impair([['n1', 'n2']], { loss: 0 });
    await untilHeard(cluster, 'n1', 'n2');
  });

  test.each([
    ['requests', ['clients', 'n2']],
    ['answers', ['n2', 'clients']],
  ] as const)('a cut from clients loses %s, and other nodes still reach the node', async (_, link) => {
    await cluster.faults.partition([link]);
    expect(await ask(cluster, 'n2', { type: 'echo' }, 300)).toEqual({ kind: 'timeout' });
    for (const other of nodes.filter((node) => node !== 'n2')) await untilHeard(cluster, other, 'n2');
    await cluster.faults.heal([link]);
    const deadline = performance.now() + 5_000;
    for (;;) {
      const { kind } = await ask(cluster, 'n2', { type: 'echo' }, 1_000);
      if (kind === 'reply') break;
      expect(performance.now(), 'clients still do not reach n2').toBeLessThan(deadline);
    }
  });

  test('a slow link delays one direction of a connection, and a clogged one all that is sent until it is released', async () => {
    const { faults } = cluster;
    const tripMs = async (): Promise<number> => {
      const began = performance.now();
      await bodyOf(cluster, 'n1', { type: 'ask', node: 'n2' });
      return performance.now() - began;
    };
    await untilHeard(cluster, 'n1', 'n2');
    await timed('slow a link for the first time', () =>
      faults.impair([['n2', 'n1']], { latencyFactor: 100 }),
    );
    const trips: number[] = [];
    for (let round = 0; round < 5; round++) trips.push(await tripMs());
    // Each answer takes 50 to 150 ms.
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

  test('impair rejects a fault that containers cannot have', async () => {
    await expect(cluster.faults.impair([['n1', 'n2']], { corruption: 0.5 })).rejects.toThrow(
      'cannot be damaged',
    );
  });
});
