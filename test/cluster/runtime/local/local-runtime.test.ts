import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { pathToFileURL } from 'node:url';
import { execa } from 'execa';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import type { Cluster, RequestResult } from '../../../../src/api/cluster.js';
import type { Body } from '../../../../src/api/message.js';
import { dist } from '../../../../src/base/compiled-file.js';
import { CLUSTER_IMPORTS, createProcessesCluster } from '../../clusters.js';
import { processTable } from './process-table.js';

const scribe = new URL('../../replica/fixtures/scribe.mjs', import.meta.url);
const target = { name: 'scribe', module: scribe };
const nodes = ['n1', 'n2', 'n3'];

let dir: string;
const clusters: Cluster[] = [];

beforeEach(() => {
  dir = mkdtempSync(join(tmpdir(), 'splitbrain-processes-'));
});
afterEach(async () => {
  await Promise.all(clusters.splice(0).map((cluster) => cluster.stop()));
  rmSync(dir, { recursive: true });
});

function create(options: Record<string, unknown> = {}, module = scribe): Cluster {
  const cluster = createProcessesCluster({ target: { ...target, module }, nodes, options, dir });
  clusters.push(cluster);
  return cluster;
}

async function started(): Promise<Cluster> {
  const cluster = create();
  await cluster.start();
  return cluster;
}

function send(cluster: Cluster, node: string, body: Body, timeoutMs = 2_000): Promise<RequestResult> {
  return new Promise((resolve) => cluster.request('c1', node, body, timeoutMs, resolve));
}

async function pidOf(cluster: Cluster, node: string): Promise<number> {
  const result = await send(cluster, node, { type: 'echo' });
  if (result.kind !== 'reply') throw new Error(`${node}: ${result.kind}`);
  return result.body['pid'] as number;
}

const isAlive = (pid: number): boolean => processTable().some((entry) => entry.pid === pid);

const logOf = (node: string): string => readFileSync(join(dir, 'logs', `${node}.log`), 'utf8');

describe('a cluster of processes', () => {
  test('start runs every node in its own process, and nodes reach each other', async () => {
    const cluster = await started();
    const pids = await Promise.all(nodes.map((node) => pidOf(cluster, node)));
    expect(new Set([...pids, process.pid]).size).toBe(4);
    for (const node of nodes) {
      for (const other of nodes) {
        expect(await send(cluster, node, { type: 'ask', node: other })).toMatchObject({ kind: 'reply' });
      }
    }
  });

  test('stop leaves logs but no processes, and may be called twice and before start', async () => {
    const cluster = await started();
    const pids = await Promise.all(nodes.map((node) => pidOf(cluster, node)));
    await cluster.faults.pause(['n2']);
    await cluster.stop();
    await cluster.stop();
    expect(pids.filter(isAlive)).toEqual([]);
    expect(existsSync(join(dir, 'nodes'))).toBe(false);
    for (const node of nodes) expect(logOf(node)).toMatch(/^ready n\d 127\.0\.0\.1:\d+$/m);
    // Faults that are healed after the stop have no effect.
    await cluster.faults.restart(['n1']);
    await cluster.faults.resume(['n2']);
    expect(existsSync(join(dir, 'nodes'))).toBe(false);
    await create().stop();
  });

  test('stop waits for faults that are being healed, and cancels timers', async () => {
    const cluster = await started();
    const events: string[] = [];
    await cluster.faults.kill(['n1', 'n2'], 'kept');
    void (cluster.faults.restart(['n1']) as Promise<void>).then(() => events.push('restarted'));
    cluster.after(50, () => events.push('timer'));
    await cluster.stop();
    // Callbacks of the fault's promise run before those of the stop.
    expect(events).toEqual(['restarted']);
    cluster.faults.after(1, () => events.push('later'));
    await sleep(80);
    expect(events).toEqual(['restarted']);
  });

  test('a killed node refuses requests, and has its data after a restart', async () => {
    const cluster = await started();
    await send(cluster, 'n1', { type: 'append', text: 'x', sync: false });
    const pid = await pidOf(cluster, 'n1');
    await cluster.faults.kill(['n1'], 'lost');
    expect(isAlive(pid)).toBe(false);
    // The client may not have noticed yet that its old connection is closed.
    await expect.poll(() => send(cluster, 'n1', { type: 'read' })).toEqual({ kind: 'refused' });
    expect((await send(cluster, 'n2', { type: 'echo' })).kind).toBe('reply');
    await cluster.faults.restart(['n1', 'n2']);
    expect(await send(cluster, 'n1', { type: 'read' })).toMatchObject({ body: { text: 'x' } });
    expect(await pidOf(cluster, 'n1')).not.toBe(pid);
    // A message may be lost while its link is reconnecting, so n2 retries.
    await expect
      .poll(async () => (await send(cluster, 'n2', { type: 'ask', node: 'n1' }, 500)).kind, {
        timeout: 3_000,
      })
      .toBe('reply');
  });

  test('a crash is reported with its reason, but a kill is not', async () => {
    const cluster = await started();
    const crashes: string[] = [];
    cluster.onCrash((node, reason) => crashes.push(`${node}: ${reason}`));
    await cluster.faults.kill(['n1'], 'kept');
    await send(cluster, 'n2', { type: 'throw' });
    await expect.poll(() => crashes).toEqual([expect.stringMatching(/^n2: .*deliberate crash/)]);
    await cluster.faults.restart(['n2']);
    await cluster.stop();
    expect(crashes).toHaveLength(1);
  });

  test('a pending request is reset if its node is killed', async () => {
    const cluster = await started();
    const waiting = send(cluster, 'n1', { type: 'silence' }, 10_000);
    await sleep(50);
    await cluster.faults.kill(['n1'], 'kept');
    expect(await waiting).toEqual({ kind: 'reset' });
  });

  test('the peers of a node reach it soon after a long pause', async () => {
    const cluster = await started();
    await send(cluster, 'n2', { type: 'ask', node: 'n1' });
    await cluster.faults.pause(['n1']);
    await sleep(2_500);
    await cluster.faults.resume(['n1']);
    expect(await send(cluster, 'n2', { type: 'ask', node: 'n1' }, 1_000)).toMatchObject({ kind: 'reply' });
    expect(await send(cluster, 'n1', { type: 'ask', node: 'n2' }, 1_000)).toMatchObject({ kind: 'reply' });
  });

  test('faults are idempotent and work on nodes in any state, including dead and paused ones', async () => {
    const cluster = await started();
    const { faults } = cluster;
    await faults.pause(['n1']);
    await faults.pause(['n1']);
    await faults.kill(['n1'], 'kept');
    await faults.kill(['n1'], 'kept');
    await faults.pause(['n1']);
    await faults.resume(['n1']);
    await faults.restart(['n1']);
    await faults.restart(['n1']);
    expect((await send(cluster, 'n1', { type: 'echo' })).kind).toBe('reply');
    // The node is killed while it starts, so the restart has nothing to wait for.
    await faults.kill(['n1'], 'kept');
    const restart = faults.restart(['n1']);
    await sleep(20);
    await faults.kill(['n1'], 'kept');
    await restart;
    expect(await send(cluster, 'n1', { type: 'echo' })).toEqual({ kind: 'refused' });
    // The node is paused while it starts. `resume` resolves only when the node is ready.
    const another = faults.restart(['n1']);
    await sleep(20);
    await faults.pause(['n1']);
    await another;
    await faults.resume(['n1']);
    expect((await send(cluster, 'n1', { type: 'echo' })).kind).toBe('reply');
    await expect(faults.kill(['n9'], 'kept')).rejects.toThrow(
      'Unknown node "n9". Available nodes: n1, n2, n3.',
    );
  });

  test("setClock rejects, because all nodes share this machine's clock", async () => {
    const { faults } = await started();
    await expect(faults.setClock('n1', { offsetMs: 1, driftPpm: 0 })).rejects.toThrow(/cannot set clocks/);
  });

  test('node links and client links can be partitioned one way and healed', async () => {
    const cluster = await started();
    const { faults } = cluster;
    const pingVia = async (node: string, other: string): Promise<string> =>
      (await send(cluster, node, { type: 'ask', node: other }, 400)).kind;
    expect(await pingVia('n1', 'n2')).toBe('reply');
    await faults.partition([['n1', 'n2']]);
    // Neither requests nor responses from n1 reach n2.
    expect(await pingVia('n1', 'n2')).toBe('timeout');
    expect(await pingVia('n2', 'n1')).toBe('timeout');
    expect(await pingVia('n1', 'n3')).toBe('reply');
    expect(await pingVia('n2', 'n3')).toBe('reply');
    await faults.heal([['n1', 'n2']]);
    await expect.poll(() => pingVia('n1', 'n2'), { timeout: 3_000 }).toBe('reply');
    await faults.partition([['clients', 'n3']]);
    expect(await send(cluster, 'n3', { type: 'echo' }, 200)).toEqual({ kind: 'timeout' });
    expect(await pingVia('n1', 'n3')).toBe('reply');
    await faults.heal([['clients', 'n3']]);
    await expect.poll(() => pingVia('n3', 'n1'), { timeout: 3_000 }).toBe('reply');
    await expect(faults.partition([['n1', 'n9']])).rejects.toThrow(
      'Unknown node "n9". Available nodes: n1, n2, n3.',
    );
  });

  test('run rejects if the relays die, because the history would say nothing about the target', async () => {
    const cluster = await started();
    const relays = processTable().find(({ command }) => command.includes(`--controller=${process.pid} `));
    const run = cluster.run(() => process.kill(relays?.pid ?? 0, 'SIGKILL'));
    await expect(run).rejects.toThrow('The relay process between the nodes unexpectedly exited on SIGKILL.');
  });

  test('a node that crashes stays down, and its log has the reason', async () => {
    const cluster = await started();
    await send(cluster, 'n3', { type: 'throw' });
    await sleep(100);
    expect(await send(cluster, 'n3', { type: 'echo' })).toEqual({ kind: 'refused' });
    expect(logOf('n3')).toMatch(/crash: Error: deliberate crash/);
    expect(logOf('n3')).toMatch(/^--- exited with code 70 at [\d.]+ ms$/m);
  });
});

describe('a failed start leaves no processes', () => {
  const leftovers = (): string[] =>
    processTable()
      .map(({ command }) => command)
      .filter((command) => command.includes(dir));

  test('start rejects with the tail of the log if a replica fails', async () => {
    const cluster = create({ failAtStart: true });
    await expect(cluster.start()).rejects.toThrow(
      /Node n\d did not start: it exited with code 70\.\nLast lines of .*n\d\.log:\n[^]*deliberate startup failure/,
    );
    expect(leftovers()).toEqual([]);
    expect(existsSync(join(dir, 'nodes'))).toBe(false);
  });

  test('start rejects if its signal is aborted', async () => {
    const controller = new AbortController();
    const starting = create().start(controller.signal);
    setTimeout(() => controller.abort(new Error('enough')), 40);
    await expect(starting).rejects.toThrow('enough');
    expect(leftovers()).toEqual([]);
  });

  test('start rejects if the cluster is stopped in the meantime', async () => {
    const cluster = create();
    const starting = cluster.start();
    const outcome = expect(starting).rejects.toThrow('The cluster was stopped.');
    await sleep(40);
    await cluster.stop();
    await outcome;
    expect(leftovers()).toEqual([]);
  });

  test('start rejects if the replica was not compiled', async () => {
    const missing = pathToFileURL(join(dist, 'targets', 'missing', 'replica.js'));
    await expect(create({}, missing).start()).rejects.toThrow(
      /File not found: .*Build it first: npm run build/,
    );
  });
});

test.each(['exit', 'SIGTERM', 'SIGKILL'])(
  'no node outlives a controller that terminates by %s, not even a paused or looping one',
  async (end) => {
    const script = join(dir, 'controller.mjs');
    writeFileSync(
      script,
      `${CLUSTER_IMPORTS}
     const cluster = createRealCluster({
       runtime: new LocalRuntime(), program: replicaProgram(new URL(${JSON.stringify(scribe.href)}), {}),
       nodes: ${JSON.stringify(nodes)}, dir: ${JSON.stringify(dir)},
     });
     await cluster.start();
     const pids = await Promise.all(cluster.nodes.map((node) =>
       new Promise((resolve) => cluster.request('c1', node, { type: 'echo' }, 2000, ({ body }) => resolve(body.pid)))));
     await cluster.faults.pause(['n2']);
     cluster.request('c1', 'n3', { type: 'loop' }, 2000, () => {});
     await new Promise((resolve) => setTimeout(resolve, 100));
     console.log(JSON.stringify(pids));
     ${end === 'exit' ? 'process.exit(0);' : 'setInterval(() => {}, 1000);'}`,
    );
    const controller = execa('node', [script], { reject: false, stdout: 'pipe' });
    const pids = await new Promise<number[]>((resolve, reject) => {
      controller.stdout.once('data', (text: Buffer) => resolve(JSON.parse(text.toString()) as number[]));
      controller.once('exit', () => setTimeout(reject, 100, new Error('the controller exited too early')));
    });
    expect(pids).toHaveLength(3);
    if (end !== 'exit') controller.kill(end as 'SIGTERM');
    await controller;
    const deadline = performance.now() + 3_000;
    const left = (): unknown[] => [
      ...pids.filter(isAlive),
      ...processTable().filter(({ command }) => command.includes(`--controller=${controller.pid} `)),
    ];
    while (left().length > 0 && performance.now() < deadline) await sleep(20);
    expect(left()).toEqual([]);
  },
);
