import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import os, { tmpdir } from 'node:os';
import { join } from 'node:path';
import { execa, type Subprocess } from 'execa';
import { afterAll, expect, onTestFinished, test, vi } from 'vitest';
import { thisOwner } from '../../../../src/cluster/real/owner.js';
import type { DockerOptions } from '../../../../src/cluster/runtime/docker/docker-runtime.js';
import { CLUSTER_IMPORTS, createDockerCluster } from '../../clusters.js';
import { holderImageTag } from '../../../../src/cluster/runtime/docker/images.js';
import { OWNER_LABEL, sweepLeftovers } from '../../../../src/cluster/runtime/docker/resources.js';
import { docker, execIn, inDocker } from './inspect-docker.js';
import { bodyOf, scribe } from './requests.js';
import { describeWithDocker } from './with-docker.js';

const dir = mkdtempSync(join(tmpdir(), 'splitbrain-docker-'));
afterAll(() => rmSync(dir, { recursive: true }));

interface Controller {
  readonly runId: string;
  readonly process: Pick<Subprocess, 'kill'>;
  readonly ended: Promise<unknown>;
}

/** Starts a controller in a separate process. Resolves when its cluster is ready. */
async function spawnController(then: string, options: DockerOptions = {}): Promise<Controller> {
  const script = join(dir, 'controller.mjs');
  writeFileSync(
    script,
    `${CLUSTER_IMPORTS}
     const runtime = new DockerRuntime(${JSON.stringify(options)});
     const program = replicaProgram(new URL(${JSON.stringify(scribe.module.href)}), {});
     const cluster = createRealCluster({ runtime, program, nodes: ['n1'], dir: ${JSON.stringify(dir)} });
     await cluster.start();
     console.log(runtime.runId);
     ${then}`,
  );
  const controller = execa('node', [script], { reject: false, stdout: 'pipe' });
  const runId = await new Promise<string>((resolve, reject) => {
    controller.stdout.once('data', (text: Buffer) => resolve(text.toString().trim()));
    void controller.then(({ stderr }) => reject(new Error(`the controller exited too early: ${stderr}`)));
  });
  return { runId, process: controller, ended: controller };
}

const network = (runId: string): string => `splitbrain-${runId}`;

async function runningContainers(runId: string): Promise<number> {
  return (await docker.listContainers({ filters: { label: [`splitbrain.run=${runId}`] } })).length;
}

/** Waits until a run's containers have stopped on their own. They remain until they are swept. */
const untilStopped = (runId: string): Promise<void> =>
  expect.poll(() => runningContainers(runId), { timeout: 30_000 }).toBe(0);

describeWithDocker('leftovers in Docker', () => {
  test('the containers of a killed controller stop on their own, and sweepLeftovers removes everything, mounts included', async () => {
    const { runId, process, ended } = await spawnController('setInterval(() => {}, 1000);', {
      needs: ['power', 'clock'],
    });
    expect(await inDocker(runId)).toHaveLength(4);
    await sweepLeftovers();
    expect(await inDocker(runId)).toHaveLength(4);
    process.kill('SIGKILL');
    await ended;
    await untilStopped(runId);
    await sweepLeftovers();
    expect(await inDocker(runId)).toEqual([]);
    expect(readFileSync('/proc/mounts', 'utf8')).not.toContain(runId);
  });

  test('kept containers outlive their controller and later runs, until they are swept explicitly', async () => {
    const { runId, ended } = await spawnController('await cluster.keep(); await cluster.stop();', {
      mayKeep: true,
    });
    await ended;
    await sweepLeftovers();
    expect(await runningContainers(runId)).toBe(2);
    expect(await execIn(`splitbrain-${runId}-n1`, ['sh', '-c', 'cat /proc/[0-9]*/cmdline'])).toContain(
      'serve.js',
    );
    await sweepLeftovers({ kept: true });
    expect(await inDocker(runId)).toEqual([]);
  });

  test('the containers of a controller that exits without stop exit too, and the next run removes them', async () => {
    const { runId, ended } = await spawnController('process.exit(3);');
    await ended;
    await untilStopped(runId);
    const next = createDockerCluster({ target: scribe, nodes: ['n1'], options: {}, dir });
    try {
      await next.start();
      expect(await bodyOf(next, 'n1', { type: 'echo' })).toBeDefined();
    } finally {
      await next.stop();
    }
    expect(await inDocker(runId)).toEqual([]);
  });

  test('sweepLeftovers removes containers of dead controllers in any state, and no others', async () => {
    // Every cluster that another test starts sweeps the engine too. Under a different host name, it leaves these alone.
    const hostname = vi.spyOn(os, 'hostname').mockReturnValue(`sweep-test-${process.pid}`);
    syncBuiltinESMExports();
    onTestFinished(() => {
      hostname.mockRestore();
      syncBuiltinESMExports();
    });
    const me = thisOwner();
    expect(me.host).toBe(`sweep-test-${process.pid}`);
    const owners = {
      dead: { ...me, started: '1' },
      'earlier-boot': { ...me, boot: 'another' },
      elsewhere: { ...me, host: 'another' },
      alive: me,
    };
    const runs = Object.fromEntries(
      Object.keys(owners).map((name) => [name, `test-${name}-${process.pid}`]),
    ) as Record<keyof typeof owners, string>;
    for (const [name, owner] of Object.entries(owners)) {
      const runId = runs[name as keyof typeof owners];
      const labels = { splitbrain: 'run', 'splitbrain.run': runId, [OWNER_LABEL]: JSON.stringify(owner) };
      await docker.createNetwork({ Name: network(runId), Labels: labels });
      for (const node of name === 'dead' ? ['n1', 'n2', 'paused', 'restarting'] : ['n1', 'n2']) {
        const container = await docker.createContainer({
          name: `${network(runId)}-${node}`,
          Image: holderImageTag(),
          Cmd: node === 'restarting' ? ['false'] : ['sleep', 'infinity'],
          Labels: labels,
          HostConfig: {
            NetworkMode: network(runId),
            CapDrop: ['ALL'],
            ...(node === 'restarting' && { RestartPolicy: { Name: 'always' } }),
          },
        });
        if (node !== 'n2') await container.start();
        if (node === 'paused') await container.pause();
      }
    }
    try {
      await sweepLeftovers();
      expect(await inDocker(runs.dead)).toEqual([]);
      expect(await inDocker(runs['earlier-boot'])).toEqual([]);
      expect(await inDocker(runs.elsewhere)).toHaveLength(3);
      expect(await inDocker(runs.alive)).toHaveLength(3);
    } finally {
      for (const runId of [runs.elsewhere, runs.alive]) {
        for (const node of ['n1', 'n2']) {
          await docker.getContainer(`${network(runId)}-${node}`).remove({ force: true });
        }
        await docker.getNetwork(network(runId)).remove();
      }
    }
  });
});
