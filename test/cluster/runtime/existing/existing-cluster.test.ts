import { existsSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { createServer, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { execa } from 'execa';
import { afterEach, beforeEach, expect, test } from 'vitest';
import type { OpenClient } from '../../../../src/api/client-functions.js';
import type { Completion } from '../../../../src/api/client.js';
import { CLIENTS, type Cluster } from '../../../../src/api/cluster.js';
import { existing, type FaultCommands } from '../../../../src/api/existing.js';
import { createExistingCluster } from '../../../../src/cluster/runtime/existing/existing-cluster.js';

let dir: string;
let server: Server;
let address: string;
const clusters: Cluster[] = [];

beforeEach(async () => {
  dir = mkdtempSync(join(tmpdir(), 'splitbrain-existing-'));
  server = createServer((request, response) => {
    if (request.url !== '/silence') response.end('1');
  });
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  address = `127.0.0.1:${(server.address() as AddressInfo).port}`;
});
afterEach(async () => {
  await Promise.allSettled(clusters.splice(0).map((cluster) => cluster.stop()));
  server.closeAllConnections();
  server.close();
  rmSync(dir, { recursive: true });
});

/** Returns a command that appends its name and nodes to the file `calls`. */
const record = (name: string) => (context: { node: string; from?: { node: string } }) =>
  `echo ${[name, context.from?.node, context.node].filter(Boolean).join(' ')} >> calls`;

const commands: FaultCommands = {
  ...{ kill: record('kill'), restart: record('restart'), pause: record('pause'), resume: record('resume') },
  ...{ partition: record('partition'), heal: record('heal') },
  setClock: ({ node, offsetMs }) => `echo clock ${node} ${offsetMs} >> calls`,
  resetClock: record('reset'),
};
const calls = (): string[] =>
  existsSync(join(dir, 'calls')) ? readFileSync(join(dir, 'calls'), 'utf8').trim().split('\n') : [];

const http: OpenClient = ({ url }) => ({
  read: async (key, _, { signal }) => (await fetch(`${url}/${key}`, { signal })).json(),
  write: async () => {},
});

function create(more: FaultCommands = {}, client = http, addresses = { a: address, b: address }): Cluster {
  const { definition } = existing({
    addresses,
    commands: { ...commands, ...more },
    ...{ commandTimeoutMs: 1_000, startTimeoutMs: 500 },
  });
  const cluster = createExistingCluster({
    ...{ definition, client, nodes: Object.keys(addresses), keys: ['x', 'y'], options: {}, dir, cwd: dir },
  });
  clusters.push(cluster);
  return cluster;
}

const invoke = (cluster: Cluster, type: string, more: object = {}): Promise<Completion | string> =>
  new Promise((resolve) =>
    cluster.request('c0', 'a', { type, key: 'x', value: null, process: 0, ...more }, 300, (result) =>
      resolve(result.kind === 'reply' ? (result.body['completion'] as Completion) : result.kind),
    ),
  );

test('each fault is injected once and undone once, however faults overlap', async () => {
  const cluster = create();
  await cluster.start();
  const { faults } = cluster;
  await faults.partition([['a', 'b']]);
  await faults.partition([['a', 'b']]);
  await faults.heal([['a', 'b']]);
  expect(calls()).toEqual(['partition a b']);
  await faults.heal([['a', 'b']]);
  await faults.pause(['a']);
  await faults.kill(['a'], 'kept');
  await faults.pause(['a']);
  await faults.kill(['a'], 'kept');
  await faults.resume(['a']);
  await faults.restart(['a', 'b']);
  await faults.setClock('b', { offsetMs: 5, driftPpm: 0 });
  await faults.setClock('b', { offsetMs: 7, driftPpm: 0 });
  await faults.setClock('b', { offsetMs: 0, driftPpm: 0 });
  const done = ['partition a b', 'heal a b', 'pause a', 'resume a', 'kill a', 'restart a'];
  expect(calls()).toEqual([...done, 'clock b 5', 'clock b 7', 'reset b']);
  await cluster.stop();
  expect(calls()).toHaveLength(9);
});

test('stop undoes all faults, latest first, including one whose command is still running', async () => {
  const cluster = create({ kill: ({ node }) => `sleep 0.3; echo kill ${node} >> calls` });
  await cluster.start();
  await cluster.faults.partition([['b', 'a']]);
  await cluster.faults.pause(['a']);
  const killed = cluster.faults.kill(['a'], 'kept');
  await new Promise((resolve) => setTimeout(resolve, 100));
  await cluster.stop();
  await killed;
  expect(calls()).toEqual(['partition b a', 'pause a', 'resume a', 'kill a', 'restart a', 'heal b a']);
});

test.each<[string, FaultCommands, RegExp]>([
  [
    'fails',
    { kill: () => 'echo no such unit; exit 5' },
    /kill command for a failed: it exited with code 5:\nno such unit/,
  ],
  ['fails silently', { kill: () => ['false'] }, /exited with code 1 \(no output\)\nCommand: false/],
  ['hangs', { kill: () => 'echo waiting; sleep 60 | cat' }, /timed out after 1 s:\nwaiting/],
  [
    'does not exist',
    { kill: () => ['no-such-tool', 'a b'] },
    /cannot be run: .*ENOENT.*\nCommand: no-such-tool 'a b'$/,
  ],
  [
    'throws when it is created',
    {
      kill: () => {
        throw new Error('no such host');
      },
    },
    /no such host/,
  ],
])('a command that %s fails the run with the reason, and is undone', async (_, more, message) => {
  const cluster = create(more);
  await cluster.start();
  const run = cluster.run(() => void Promise.resolve(cluster.faults.kill(['a'], 'kept')).catch(() => {}));
  await expect(run).rejects.toThrow(message);
  await cluster.stop();
  expect(calls()).toEqual(_ === 'throws when it is created' ? [] : ['restart a']);
});

test.each([[undefined], [[]], [''], [['ssh', undefined]], [{ run: 'ssh' }]])(
  'a function that returns %j instead of a command makes the fault reject, and no command runs',
  async (returned) => {
    const cluster = create({ restart: () => returned as never });
    await cluster.start();
    await expect(cluster.faults.kill(['a'], 'kept')).rejects.toThrow(
      /restart command for a is .*Return an array/,
    );
    await cluster.stop();
    expect(calls()).toEqual([]);
  },
);

test('an undo command is retried, and stop rejects with instructions if it keeps failing', async () => {
  const flaky = 'test -e tried || { touch tried; exit 1; }; echo resumed >> calls';
  const cluster = create({ resume: () => flaky, heal: ({ from }) => ['false', `it's ${from.node}`] });
  await cluster.start();
  await cluster.faults.pause(['a']);
  await cluster.faults.resume(['a']);
  expect(calls()).toEqual(['pause a', 'resumed']);
  await cluster.faults.partition([['b', 'a']]);
  await expect(cluster.stop()).rejects.toThrow(/not been healed\. [^]*run:\n {2}false "it's b"$/);
});

test("undo.sh in the run's folder heals the cluster if splitbrain was killed", async () => {
  const cluster = create({ heal: () => 'echo "healed"  >> calls; exit 0' });
  await cluster.start();
  await cluster.faults.partition([['b', 'a']]);
  await cluster.faults.kill(['a'], 'kept');
  await execa('sh', [join(dir, 'undo.sh')], { cwd: '/' });
  expect(calls()).toEqual(['partition b a', 'kill a', 'restart a', 'healed']);
  await cluster.stop();
  expect(existsSync(join(dir, 'undo.sh'))).toBe(false);
});

test('restart rejects if the node does not become reachable', async () => {
  const cluster = create({ restart: () => 'true' });
  await cluster.start();
  await cluster.faults.kill(['a'], 'kept');
  server.closeAllConnections();
  server.close();
  await expect(cluster.faults.restart(['a'])).rejects.toThrow(
    /Node a was not reachable at .* within 0\.5 s of its restart command: ECONNREFUSED/,
  );
});

test('start rejects with the names of unreachable nodes', async () => {
  const cluster = create({}, http, { a: address, b: '127.0.0.1:9' });
  await expect(cluster.start()).rejects.toThrow(/^Node b is not reachable at 127\.0\.0\.1:9: ECONNREFUSED\./);
});

test('client links are partitioned without a command, and drop requests or responses', async () => {
  const received: string[] = [];
  const cluster = create({}, () => ({ write: (key) => received.push(key), read: () => 1 }));
  await cluster.start();
  await cluster.faults.partition([[CLIENTS, 'a']]);
  expect(await invoke(cluster, 'write')).toBe('timeout');
  expect(received).toEqual([]);
  await cluster.faults.heal([[CLIENTS, 'a']]);
  await cluster.faults.partition([['a', CLIENTS]]);
  expect(await invoke(cluster, 'write')).toBe('timeout');
  expect(received).toHaveLength(1);
  await cluster.faults.heal([['a', CLIENTS]]);
  expect(await invoke(cluster, 'read')).toMatchObject({ type: 'ok', value: 1 });
  expect(calls()).toEqual([]);
});

test("runs never read each other's data, whatever type of operation names the keys", async () => {
  const stored: Record<string, unknown> = {};
  const client: OpenClient = () => ({
    write: (key, value) => void (stored[key] = value),
    read: (key) => stored[key] ?? null,
    'multi-read': (_, keys) =>
      Object.fromEntries((keys as string[]).map((key) => [key, stored[key] ?? null])),
    inspect: () => Object.fromEntries(Object.entries(stored).map(([key, value]) => [key, { value }])),
  });
  for (const value of [1, 2]) {
    const cluster = create({}, client);
    await cluster.start();
    const result = async (type: string, more = {}) =>
      ((await invoke(cluster, type, more)) as Completion).value;
    expect(await result('read')).toBeNull();
    expect(await result('read', { key: undefined })).toBeNull();
    await result('write', { value });
    await result('write', { key: undefined, value });
    expect(await result('multi-read', { key: undefined, value: ['x', 'y'] })).toEqual({ x: value, y: null });
    expect(await result('inspect', { key: undefined })).toEqual({ x: { value } });
    await cluster.stop();
  }
  expect(Object.keys(stored)).toHaveLength(4);
});

test('stop aborts operations in flight', async () => {
  let isAborted = false;
  const silent: OpenClient = () => ({
    read: (_key, _value, { signal }) =>
      new Promise(() => signal.addEventListener('abort', () => (isAborted = true))),
  });
  const cluster = create({}, silent);
  await cluster.start();
  void invoke(cluster, 'read');
  await new Promise((resolve) => setTimeout(resolve, 20));
  await cluster.stop();
  expect(isAborted).toBe(true);
});

test.each<[string, unknown, RegExp]>([
  ['no addresses', {}, /needs its addresses: existing\(/],
  [
    'an address without a port',
    { addresses: { n1: 'db1' } },
    /address of n1: "db1" is not an address\. Expected host:port/,
  ],
  ['a command without its inverse', { commands: { kill: record('') } }, /has kill but not restart/],
  ['an inverse without its command', { commands: { heal: record('') } }, /has heal but not partition/],
  [
    'an unknown command',
    { commands: { freeze: record('') } },
    /unknown command "freeze"\. Available: kill, restart/,
  ],
  ['a command that is not a function', { commands: { kill: 'kill' } }, /kill must be a function/],
])('existing throws a helpful error for %s', (_, definition, message) => {
  const whole = { ...(_ !== 'no addresses' && { addresses: { n1: 'db1:80' } }), ...(definition as object) };
  expect(() => existing(whole as never)).toThrow(message);
});

test('the round-trip time is measured, so that clients of a distant cluster get longer timeouts', async () => {
  const cluster = create();
  await cluster.start();
  const ms = await cluster.roundTripMs?.();
  expect(ms).toBeGreaterThan(0);
  expect(ms).toBeLessThan(1_000);
});
