import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { pathToFileURL } from 'node:url';
import { execa } from 'execa';
import { afterAll, afterEach, expect, test } from 'vitest';
import { CLUSTER_IMPORTS, createDockerCluster, type DockerCluster } from '../../clusters.js';
import { inDocker } from './inspect-docker.js';
import { scribe } from './requests.js';
import { describeWithDocker } from './with-docker.js';

const nodes = ['n1', 'n2', 'n3'];
const dir = mkdtempSync(join(tmpdir(), 'splitbrain-docker-'));
afterAll(() => rmSync(dir, { recursive: true }));

const created: DockerCluster[] = [];

function create(options: Record<string, unknown> = {}, module = scribe.module): DockerCluster {
  const cluster = createDockerCluster({ target: { module }, nodes, options, dir });
  created.push(cluster);
  return cluster;
}

/** Returns a module whose replica never becomes ready. */
function stuck(): URL {
  const module = join(dir, 'stuck.mjs');
  writeFileSync(
    module,
    'export function start() { Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0); }\n',
  );
  return pathToFileURL(module);
}

describeWithDocker('a failed start leaves no containers or networks behind', () => {
  afterEach(async () => {
    for (const { runId } of created.splice(0)) expect(await inDocker(runId)).toEqual([]);
  });

  test('start rejects with the tail of the log if a replica fails', async () => {
    await expect(create({ failAtStart: true }).start()).rejects.toThrow(
      /Node n\d did not start: it exited with code 70\.\nLast lines of .*n\d\.log:\n[^]*deliberate startup failure/,
    );
  });

  /** The stages of a start, with the number of containers, volumes and networks that exist at each. */
  const stages = {
    'before anything is created': 0,
    'when there is a network': 1,
    'when there is a container': 5,
    'while the replicas start': 10,
  };

  /** Starts a cluster that never becomes ready. Resolves when the given number of containers, volumes and networks exist. */
  async function startUntil(count: number, signal?: AbortSignal) {
    const cluster = create({}, stuck());
    const starting = cluster.start(signal);
    // The test checks the outcome later.
    starting.catch(() => {});
    while ((await inDocker(cluster.runId)).length < count) await sleep(5);
    if (count === 10) await sleep(2_500);
    return { cluster, outcome: () => starting };
  }

  test.each(Object.entries(stages))('start rejects if it is interrupted %s', async (_stage, count) => {
    const controller = new AbortController();
    const { outcome } = await startUntil(count, controller.signal);
    controller.abort(new Error('enough'));
    await expect(outcome()).rejects.toThrow('enough');
  });

  test.each(Object.entries(stages))('start rejects if the cluster is stopped %s', async (_stage, count) => {
    const { cluster, outcome } = await startUntil(count);
    await cluster.stop();
    expect(await inDocker(cluster.runId)).toEqual([]);
    await expect(outcome()).rejects.toThrow('The cluster was stopped.');
  });

  test('start rejects if the replica imports a package', async () => {
    const module = join(dir, 'replica.mjs');
    writeFileSync(
      module,
      `import { chunk } from 'lodash';\nexport const start = () => ({ receive() {} });\n`,
    );
    await expect(create({}, pathToFileURL(module)).start()).rejects.toThrow(/imports "lodash".*Bundle it/);
  });

  // In a network namespace of its own, the controller is in the same position as with a mounted socket.
  test.runIf(spawnSync('unshare', ['--net', 'true']).status === 0)(
    'start rejects with the reason if the containers are in another network',
    async () => {
      const script = `${CLUSTER_IMPORTS}
        const runtime = new DockerRuntime();
        const program = replicaProgram(new URL('${scribe.module.href}'), {});
        const cluster = createRealCluster({ runtime, program, nodes: ['n1'], dir: ${JSON.stringify(dir)} });
        await cluster.start().catch((error) => console.log(runtime.runId, error.message));
        await cluster.stop();`;
      const { stdout } = await execa('unshare', [
        '--net',
        process.execPath,
        '--input-type=module',
        '-e',
        script,
      ]);
      expect(stdout).toMatch(/^\w+ This machine cannot reach the containers at .*Docker-in-Docker/);
      expect(await inDocker(stdout.split(' ')[0] as string)).toEqual([]);
    },
  );

  test('stop may be called before start, more than once, and concurrently', async () => {
    const never = create();
    await never.stop();
    await never.stop();
    const cluster = create();
    await cluster.start();
    await Promise.all([cluster.stop(), cluster.stop()]);
    await cluster.stop();
    // Faults after the stop have no effect.
    await cluster.faults.restart(['n1']);
    await cluster.faults.partition([['n1', 'n2']]);
  });

  test('stop waits for faults that are being healed', async () => {
    const cluster = create();
    await cluster.start();
    await cluster.faults.kill(['n1', 'n2'], 'kept');
    await cluster.faults.pause(['n3']);
    const events: string[] = [];
    void (cluster.faults.restart(['n1', 'n2']) as Promise<void>).then(() => events.push('restarted'));
    await cluster.stop();
    expect(events).toEqual(['restarted']);
  });
});
