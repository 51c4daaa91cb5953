import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { afterEach, expect, test } from 'vitest';
import { trySignal } from '../../../../src/cluster/real/process-tree.js';
import { openClient } from '../../../../targets/databases/git/target.js';

const call = { signal: AbortSignal.timeout(60_000) };
const ends: (() => unknown)[] = [];
afterEach(async () => {
  for (const end of ends.splice(0).reverse()) await end();
});

const clientAt = (port: number) =>
  openClient({
    ...{ host: '127.0.0.1', port, ports: {}, address: `127.0.0.1:${port}`, url: '' },
    ...{ node: 'n1', nodes: [], process: 0, options: {} },
  });

async function freePort(): Promise<number> {
  const server = createServer().listen(0, '127.0.0.1');
  await once(server, 'listening');
  const { port } = server.address() as AddressInfo;
  server.close();
  return port;
}

/** Starts a clone without remotes, and returns its process once it is ready. */
async function startClone(folder: string, port: number): Promise<ChildProcess> {
  const script = join(import.meta.dirname, '../../../../targets/databases/git/image/clone.mjs');
  const words = [script, folder, '127.0.0.1', port, await freePort(), 'anywhere'].map(String);
  const clone = spawn(process.execPath, words, { detached: true, stdio: 'inherit' });
  ends.push(() => trySignal(-(clone.pid as number), 'SIGKILL'));
  const client = await clientAt(port);
  for (;;) {
    try {
      await client['read']?.('x', null, call);
      return clone;
    } catch {
      await sleep(50, undefined, call);
    }
  }
}

test('appends survive a kill, and keys cannot escape the clone', { timeout: 60_000 }, async () => {
  const folder = mkdtempSync(join(tmpdir(), 'splitbrain-git-'));
  ends.push(() => rmSync(folder, { recursive: true }));
  const port = await freePort();
  const clone = await startClone(folder, port);
  const client = await clientAt(port);
  await client['append']?.('../x', 1, call);
  await client['append']?.('../x', { a: ':' }, call);
  await client['append']?.('y', 2, call);
  expect(await client['read']?.('../x', null, call)).toEqual([1, { a: ':' }]);
  trySignal(-(clone.pid as number), 'SIGKILL');
  await once(clone, 'exit');
  await startClone(folder, port);
  expect(await client['read']?.('z', null, call)).toEqual([]);
  expect(await client['inspect']?.('', null, call)).toEqual({
    '../x': { value: [1, { a: ':' }] },
    y: { value: [2] },
  });
});

test.each([
  ['definitely fails if the connection is refused', undefined, 'Refused'],
  ['is indeterminate if the clone reports an error', 500, 'Error'],
])('an append %s', async (_, status, name) => {
  const server = createServer((_request, response) =>
    response.writeHead(status ?? 200).end('"fatal: error"'),
  );
  server.listen(0, '127.0.0.1');
  await once(server, 'listening');
  const { port } = server.address() as AddressInfo;
  if (status === undefined) server.close();
  else ends.push(() => server.close());
  const client = await clientAt(port);
  await expect(client['append']?.('x', 1, call)).rejects.toMatchObject({ name });
});
