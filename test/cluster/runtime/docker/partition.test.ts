import { setTimeout as sleep } from 'node:timers/promises';
import fc from 'fast-check';
import { expect, test } from 'vitest';
import type { Link } from '../../../../src/api/cluster.js';
import { partition } from '../../../../src/nemesis/partition.js';
import { clusterForTests, nodes } from './cluster-for-tests.js';
import { reachability } from './probe-links.js';
import { bodyOf, send, untilReachable } from './requests.js';
import { timed } from './timed.js';
import { describeWithDocker } from './with-docker.js';

describeWithDocker('partitions in containers', () => {
  const { cluster } = clusterForTests();
  const { runId } = cluster;

  /** Returns, for each node, the nodes that can reach it while these links are blocked. */
  const expected = (cut: readonly Link[]): Record<string, string[]> =>
    Object.fromEntries(
      nodes.map((to) => [
        to,
        nodes.filter((from) => from !== to && !cut.some(([a, b]) => a === from && b === to)),
      ]),
    );

  test('any sets of links can be partitioned and healed in any order', async () => {
    const fields = fc.sample(partition.draw(nodes), { numRuns: 2, seed: 7 });
    const [first = [], second = []] = fields.map(({ links }) => links);
    await cluster.faults.partition(first);
    await cluster.faults.partition(second);
    expect(await reachability(runId)).toEqual(expected([...first, ...second]));
    await cluster.faults.heal(first);
    // A link that both partitions block stays blocked.
    expect(await reachability(runId)).toEqual(expected(second));
    await cluster.faults.heal(second);
    expect(await reachability(runId)).toEqual(expected([]));
  });

  test('a partition affects open connections but not clients, and links recover within a second after healing', async () => {
    const apart = nodes.slice(1).flatMap((other): Link[] => [
      ['n1', other],
      [other, 'n1'],
    ]);
    await bodyOf(cluster, 'n1', { type: 'ask', node: 'n2' });
    await timed('partition ten links of five nodes', () => cluster.faults.partition(apart));
    expect(await send(cluster, 'n1', { type: 'ask', node: 'n2' }, 300)).toEqual({ kind: 'timeout' });
    expect(await send(cluster, 'n3', { type: 'ask', node: 'n1' }, 300)).toEqual({ kind: 'timeout' });
    expect(await bodyOf(cluster, 'n1', { type: 'echo' })).toBeDefined();
    expect(await bodyOf(cluster, 'n2', { type: 'ask', node: 'n5' })).toBeDefined();
    // This is long enough for the nodes to drop their connections.
    await sleep(2_500);
    await timed('heal ten links of five nodes', () => cluster.faults.heal(apart));
    for (const node of nodes) for (const other of nodes) await untilReachable(cluster, node, other);
  });

  test('a partition survives a kill, because the packet filter belongs to the container', async () => {
    await cluster.faults.partition([['n2', 'n1']]);
    await cluster.faults.kill(['n1'], 'kept');
    await cluster.faults.restart(['n1']);
    expect(await reachability(runId)).toEqual(expected([['n2', 'n1']]));
    await cluster.faults.heal([['n2', 'n1']]);
  });

  test('partition rejects an unknown node', async () => {
    await expect(cluster.faults.partition([['n1', 'n9']])).rejects.toThrow(
      'Unknown node "n9". Available nodes: n1, n2, n3, n4, n5.',
    );
  });
});
