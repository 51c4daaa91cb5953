import { once } from 'node:events';
import { existsSync } from 'node:fs';
import { type AddressInfo, createServer } from 'node:net';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { describe, expect, test } from 'vitest';
import { createDockerCluster } from '../../clusters.js';
import { clusterForTests, nodes } from './cluster-for-tests.js';
import { docker, execIn, inDocker } from './inspect-docker.js';
import { bodyOf, scribe, send, untilReachable } from './requests.js';
import { timed } from './timed.js';
import { describeWithDocker } from './with-docker.js';

/** Returns whether a node can connect to a server on this machine, which stands for everything outside the cluster. */
async function reachesThisMachine(runId: string): Promise<boolean> {
  const { IPAM } = await docker.getNetwork(`splitbrain-${runId}`).inspect();
  const host = IPAM?.Config?.[0]?.Gateway as string;
  const server = createServer((socket) => socket.destroy()).listen(0, host);
  await once(server, 'listening');
  const { port } = server.address() as AddressInfo;
  const dial = `timeout 1 bash -c 'exec 3<>/dev/tcp/${host}/${port}' && echo reached || true`;
  const printed = await execIn(`splitbrain-${runId}-n1`, ['sh', '-c', dial]);
  server.close();
  return printed.includes('reached');
}

describeWithDocker('a cluster of containers', () => {
  const { cluster, dir, logOf, containerOf } = clusterForTests();

  describe('containers', () => {
    test('start creates two containers and a volume for each node, and nodes reach each other', async () => {
      expect(await inDocker(cluster.runId)).toEqual([
        ...nodes.flatMap((node) => [`/${containerOf(node)}`, `/${containerOf(node)}-holder`]),
        `splitbrain-${cluster.runId}`,
        ...nodes.map((node) => `volume ${containerOf(node)}`),
      ]);
      for (const node of nodes) {
        for (const other of nodes)
          expect(await bodyOf(cluster, node, { type: 'ask', node: other })).toBeDefined();
      }
    });

    test('a replica runs as an unprivileged user, and only its holder has capabilities', async () => {
      const { pid } = await bodyOf(cluster, 'n1', { type: 'echo' });
      const status = await execIn(containerOf('n1'), ['cat', `/proc/${String(pid)}/status`]);
      expect(status).toMatch(/^Uid:\t1000\t/m);
      expect(status).toMatch(/^CapBnd:\t0+$/m);
      expect(status).toMatch(/^NoNewPrivs:\t1$/m);
      const { HostConfig } = await docker.getContainer(`${containerOf('n1')}-holder`).inspect();
      expect(HostConfig).toMatchObject({ Privileged: false, CapDrop: ['ALL'] });
      expect(HostConfig.CapAdd).not.toContain('SYS_ADMIN');
      expect(HostConfig.CapAdd).not.toContain('SYS_TIME');
    });

    test('nodes cannot reach anything outside the cluster', async () => {
      expect(await docker.getNetwork(`splitbrain-${cluster.runId}`).inspect()).toMatchObject({
        Internal: true,
      });
      expect(await reachesThisMachine(cluster.runId)).toBe(false);
    });

    test("logs are streamed to the run's directory", () => {
      for (const node of nodes) {
        expect(logOf(node)).toMatch(/^--- started at [\d.]+ ms$/m);
        expect(logOf(node)).toMatch(/^[\d.]+ options \{"some":"option"\}$/m);
        expect(logOf(node)).toMatch(new RegExp(`^ready ${node} `, 'm'));
      }
    });
  });

  describe('kill, restart, pause and resume', () => {
    const pidOf = async (node: string) => (await bodyOf(cluster, node, { type: 'echo' }))['pid'];

    test('a crash is reported, but a kill is not', async () => {
      const crashes: string[] = [];
      cluster.onCrash((node, reason) => crashes.push(`${node}: ${reason}`));
      await cluster.faults.kill(['n1'], 'kept');
      await send(cluster, 'n2', { type: 'throw' });
      await expect.poll(() => crashes).toEqual([expect.stringMatching(/^n2: /)]);
      await cluster.faults.restart(['n1', 'n2']);
    });

    test('a killed node refuses requests, and after a restart has its data and is reachable by its peers', async () => {
      await bodyOf(cluster, 'n1', { type: 'append', text: 'x', sync: false });
      const pid = await pidOf('n1');
      await timed('kill two nodes', () => cluster.faults.kill(['n1', 'n2'], 'kept'));
      expect(await send(cluster, 'n1', { type: 'read' })).toEqual({ kind: 'refused' });
      await timed('restart two nodes', () => cluster.faults.restart(['n1', 'n2', 'n3']));
      expect(await bodyOf(cluster, 'n1', { type: 'read' })).toMatchObject({ text: 'x' });
      expect(await pidOf('n1')).not.toBe(pid);
      await untilReachable(cluster, 'n3', 'n1');
      expect(logOf('n1')).toMatch(/^--- exited on SIGKILL at [\d.]+ ms$/m);
    });

    test('a pending request is reset if its node is killed', async () => {
      const waiting = send(cluster, 'n1', { type: 'silence' }, 10_000);
      await sleep(50);
      await cluster.faults.kill(['n1'], 'kept');
      expect(await waiting).toEqual({ kind: 'reset' });
      await cluster.faults.restart(['n1']);
    });

    test('faults work on nodes in any state, including dead and paused ones', async () => {
      const { faults } = cluster;
      await faults.pause(['n1']);
      await faults.pause(['n1']);
      await faults.partition([['n2', 'n1']]);
      await faults.setClock('n1', { offsetMs: 1_000, driftPpm: 0 });
      await faults.kill(['n1'], 'kept');
      await faults.kill(['n1'], 'kept');
      await faults.pause(['n1']);
      await faults.resume(['n1']);
      await faults.heal([['n2', 'n1']]);
      await faults.restart(['n1']);
      await faults.restart(['n1']);
      expect(await bodyOf(cluster, 'n1', { type: 'echo' })).toBeDefined();
      // The node is killed while it starts, so the restart has nothing to wait for.
      await faults.kill(['n1'], 'kept');
      const restart = faults.restart(['n1']);
      await faults.kill(['n1'], 'kept');
      await restart;
      expect(await send(cluster, 'n1', { type: 'echo' })).toEqual({ kind: 'refused' });
      await faults.restart(['n1']);
      await faults.setClock('n1', { offsetMs: 0, driftPpm: 0 });
      await faults.pause(['n2']);
      await faults.resume(['n2']);
      expect(logOf('n2')).toMatch(/^--- paused at [^]*^--- resumed at /m);
    });

    test('a node that crashes stays down, and its log has the reason', async () => {
      await send(cluster, 'n5', { type: 'throw' });
      await expect
        .poll(() => logOf('n5'), { timeout: 10_000 })
        .toMatch(/^--- exited with code 70 at [\d.]+ ms$/m);
      expect(await send(cluster, 'n5', { type: 'echo' })).toEqual({ kind: 'refused' });
      expect(logOf('n5')).toMatch(/crash: Error: deliberate crash/);
      await cluster.faults.restart(['n5']);
      expect(await bodyOf(cluster, 'n5', { type: 'echo' })).toBeDefined();
    });
  });

  test('start makes five replicas ready, and stop removes them', async () => {
    const timedDir = join(dir, 'timed');
    const another = createDockerCluster({ target: scribe, nodes, options: {}, dir: timedDir });
    try {
      await timed('five replicas ready', () => another.start());
    } finally {
      await timed('five replicas gone', () => another.stop());
    }
    expect(await inDocker(another.runId)).toEqual([]);
    expect(existsSync(join(timedDir, 'logs', 'n5.log'))).toBe(true);
  });

  test('clients can use ports that are published only on 127.0.0.1', async () => {
    const few = nodes.slice(0, 2);
    const published = createDockerCluster({
      target: scribe,
      nodes: few,
      options: {},
      dir: join(dir, 'published'),
      reach: 'published-port',
    });
    try {
      await published.start();
      expect(await bodyOf(published, 'n1', { type: 'ask', node: 'n2' })).toBeDefined();
      for (const node of few) {
        const { NetworkSettings } = await docker
          .getContainer(`splitbrain-${published.runId}-${node}-holder`)
          .inspect();
        const bindings = Object.values(NetworkSettings.Ports).flat();
        expect(bindings.map((binding) => binding?.HostIp)).toEqual(['127.0.0.1']);
      }
      expect(await reachesThisMachine(published.runId)).toBe(false);
    } finally {
      await published.stop();
    }
  });
});
