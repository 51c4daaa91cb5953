import { once } from 'node:events';
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { cp, mkdir } from 'node:fs/promises';
import { builtinModules } from 'node:module';
import { createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { dirname, join, resolve } from 'node:path';
import { createInterface } from 'node:readline';
import { execa, type ResultPromise } from 'execa';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import type { RequestResult } from '../../../src/api/cluster.js';
import type { Body } from '../../../src/api/message.js';
import { dist, serverFile } from '../../../src/base/compiled-file.js';
import { claimPorts } from '../../../src/cluster/network/proxy/claim-ports.js';
import { pingServer } from '../../../src/cluster/real/probes.js';
import { TcpClients } from '../../../src/cluster/real/tcp-clients.js';

const scribe = join(import.meta.dirname, 'fixtures', 'scribe.mjs');

let dir: string;
let port: number;
let config: Record<string, unknown>;
const running: ResultPromise[] = [];
const clients = new Set<TcpClients>();

beforeEach(async () => {
  dir = mkdtempSync(join(tmpdir(), 'splitbrain-serve-'));
  [port] = (await claimPorts(1)).ports as [number];
  config = { id: 'n1', nodes: { n1: `127.0.0.1:${port}` }, dataDir: 'data', module: scribe };
});
afterEach(async () => {
  for (const each of clients) each.close();
  clients.clear();
  for (const subprocess of running.splice(0)) {
    subprocess.kill('SIGKILL');
    await subprocess;
  }
  rmSync(dir, { recursive: true });
});

function serve(over: Record<string, unknown> = {}, server = serverFile()) {
  const file = join(dir, 'config.json');
  writeFileSync(file, JSON.stringify({ ...config, ...over }));
  return spawn([server, file]);
}

function spawn(command: string[], input: { input: string } | object = {}) {
  const subprocess = execa('node', command, { reject: false, cleanup: true, all: true, ...input });
  running.push(subprocess as unknown as ResultPromise);
  return subprocess;
}

/** Resolves with the server's ready line. */
async function ready(subprocess: ReturnType<typeof spawn>): Promise<string> {
  for await (const line of createInterface({ input: subprocess.stdout })) {
    if (line.startsWith('ready')) return line;
  }
  throw new Error(`not ready: ${(await subprocess).all}`);
}

function send(body: Body, timeoutMs = 2_000): Promise<RequestResult> {
  const client = new TcpClients(() => ({ host: '127.0.0.1', port }));
  clients.add(client);
  return new Promise((resolve) => client.request('c1', 'n1', body, timeoutMs, resolve));
}

test('the server reports readiness, passes its options to the replica, and handles requests', async () => {
  const subprocess = serve({ options: { w: 2 }, listen: `0.0.0.0:${port}` });
  expect(await ready(subprocess)).toBe(`ready n1 0.0.0.0:${port}`);
  expect(await send({ type: 'echo', value: 'hi' })).toMatchObject({
    kind: 'reply',
    body: { type: 'echo_ok', value: 'hi' },
  });
  expect(await pingServer({ host: '127.0.0.1', port })).toEqual({ pong: 'n1', pid: subprocess.pid });
  subprocess.kill('SIGTERM');
  const { exitCode, all } = await subprocess;
  expect(exitCode).toBe(0);
  expect(all).toMatch(/^\d+\.\d{3} options {"w":2}$/m);
  expect(all).toMatch(/^\d+\.\d{3} stopping: SIGTERM$/m);
});

test('the server reads its configuration from standard input', async () => {
  const subprocess = spawn([serverFile(), '-'], {
    input: JSON.stringify({ ...config, dataDir: join(dir, 'data') }),
  });
  expect(await ready(subprocess)).toBe(`ready n1 127.0.0.1:${port}`);
});

test('unsynced text survives kill -9', async () => {
  const first = serve();
  await ready(first);
  await send({ type: 'append', text: 'synced ' });
  await send({ type: 'append', text: 'unsynced', sync: false });
  first.kill('SIGKILL');
  await first;
  await ready(serve());
  expect(await send({ type: 'read' })).toMatchObject({ body: { text: 'synced unsynced' } });
});

test("a garbled line closes the sender's connection, but the server keeps running", async () => {
  const subprocess = serve();
  await ready(subprocess);
  const { connect } = await import('node:net');
  const socket = connect(port, '127.0.0.1');
  socket.on('error', () => {});
  socket.write('\u0000\u0001 garbage\n');
  await once(socket, 'close');
  expect((await send({ type: 'echo' })).kind).toBe('reply');
});

test('an error in the replica makes the server log the stack trace and exit with 70', async () => {
  const subprocess = serve();
  await ready(subprocess);
  expect(await send({ type: 'throw' })).toEqual({ kind: 'reset' });
  const { exitCode, all } = await subprocess;
  expect(exitCode).toBe(70);
  expect(all).toMatch(/^\d+\.\d{3} crash: Error: deliberate crash$/m);
  expect(all).toContain('scribe.mjs');
});

describe('exit codes', () => {
  test('the server exits with 78 for a bad configuration', async () => {
    const { exitCode, all } = await serve({ nodes: 3 });
    expect(all).toMatch(/"nodes" must be an object that maps names to addresses; got 3\./);
    expect(exitCode).toBe(78);
  });

  test('the server exits with 78 without a configuration', async () => {
    const { exitCode, all } = await spawn([serverFile()]);
    expect(all).toMatch(/^Usage: node serve\.js <config\.json>/);
    expect(exitCode).toBe(78);
  });

  test('the server exits with 78 if the configuration file does not exist', async () => {
    const { exitCode, all } = await spawn([serverFile(), join(dir, 'nothing.json')]);
    expect(all).toMatch(/Cannot read the configuration: ENOENT/);
    expect(exitCode).toBe(78);
  });

  test('the server exits with 78 if the module does not exist', async () => {
    const { exitCode, all } = await serve({ module: 'nothing.js' });
    expect(all).toMatch(/"module" .*nothing\.js cannot be loaded/);
    expect(exitCode).toBe(78);
  });

  test('the server exits with 78 if the module does not export start', async () => {
    const file = join(dir, 'odd.mjs');
    writeFileSync(file, 'export const begin = 1;');
    const { exitCode, all } = await serve({ module: 'odd.mjs' });
    expect(all).toMatch(/"module" .*odd\.mjs must export a function "start"; it exports begin\./);
    expect(exitCode).toBe(78);
  });

  test('the server exits with 69 if the address is in use', async () => {
    const other = createServer().listen(port, '127.0.0.1');
    await once(other, 'listening');
    const { exitCode, all } = await serve();
    other.close();
    expect(all).toMatch(/cannot start: .*EADDRINUSE/);
    expect(exitCode).toBe(69);
  });

  test('the server exits with 70 if the replica throws when it starts', async () => {
    const { exitCode, all } = await serve({ options: { failAtStart: true } });
    expect(all).toMatch(/cannot start: Error: deliberate startup failure/);
    expect(exitCode).toBe(70);
  });
});

describe('the server without the rest of the project', () => {
  /** Returns the imports of this file and, transitively, of the files that it imports. */
  function imports(file: string, found = new Map<string, string[]>()): Map<string, string[]> {
    if (found.has(file)) return found;
    const text = readFileSync(file, 'utf8');
    const specifiers = [...text.matchAll(/^(?:import|export)\b.*?from '([^']+)';$/gm)].map(
      (match) => match[1] as string,
    );
    found.set(file, specifiers);
    for (const specifier of specifiers) {
      if (specifier.startsWith('.')) imports(resolve(dirname(file), specifier), found);
    }
    return found;
  }

  test('the server imports only Node, its own directory and the lowest layers', () => {
    const directories = ['cluster/replica', 'api', 'base'].map((name) => join(dist, 'src', name));
    const found = imports(serverFile());
    expect(found.size).toBeGreaterThan(8);
    for (const [file, specifiers] of found) {
      expect(directories).toContain(dirname(file));
      for (const specifier of specifiers.filter((each) => !each.startsWith('.'))) {
        expect(specifier).toMatch(/^node:/);
        expect(builtinModules).toContain(specifier.slice('node:'.length));
      }
    }
  });

  test('the server runs a target without node_modules', async () => {
    const copy = join(dir, 'copy');
    await mkdir(copy);
    await cp(join(dist, 'package.json'), join(copy, 'package.json'));
    for (const part of [
      'src/replica.js',
      'src/api',
      'src/base',
      'src/history',
      'src/cluster/replica',
      'targets/reference',
    ]) {
      mkdirSync(dirname(join(copy, part)), { recursive: true });
      await cp(join(dist, part), join(copy, part), { recursive: true });
    }
    expect(readdirSync(copy).sort()).toEqual(['package.json', 'src', 'targets']);
    expect(statSync(join(copy, 'src', 'cluster', 'replica', 'serve.js')).isFile()).toBe(true);
    const subprocess = serve(
      {
        module: join(copy, 'targets', 'reference', 'leaderless', 'replica.js'),
        options: { w: 1, r: 1, bugs: [] },
      },
      join(copy, 'src', 'cluster', 'replica', 'serve.js'),
    );
    expect(await ready(subprocess)).toBe(`ready n1 127.0.0.1:${port}`);
  });
});
