// Faults that silently do nothing on real clusters, next to the same faults when they work.

import { existsSync } from 'node:fs';
import { createServer, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { afterAll, describe, test } from 'vitest';
import type { Verdict } from '../../src/api/verdict.js';
import { projectFolder } from '../examples/project-folder.js';
import { splitbrain } from './splitbrain.js';

/** A primary, to which the other nodes forward all requests. They learn its real address from its first response. */
const server = `
import { createServer } from 'node:http';
const [mode, own, first] = process.argv.slice(2);
const values = new Map();
let primary = first;
// Some traffic always uses the proxy, so that partitions do block something.
if (own !== first && mode.startsWith('mixed')) setInterval(() => fetch('http://' + first + '/ping').catch(() => {}), 50);
createServer(async (request, response) => {
  let body = '';
  for await (const chunk of request) body += chunk;
  if (own === first) {
    if (request.method === 'PUT') values.set(request.url, body);
    if (mode.endsWith('-short')) response.setHeader('connection', 'close');
    return response.setHeader('address', own).end(values.get(request.url) ?? 'null');
  }
  try {
    const reply = await fetch('http://' + primary + request.url, { method: request.method, body: body || null });
    if (!mode.startsWith('proxied')) primary = reply.headers.get('address');
    response.end(await reply.text());
  } catch {
    response.writeHead(504).end();
  }
}).listen(own.split(':')[1], '127.0.0.1');
`;

const client = `({ url }) => {
  const send = async (key, init) => {
    const response = await fetch(url + '/' + key, init);
    if (!response.ok) throw new Error('HTTP ' + response.status);
    return response.json();
  };
  return {
    read: (key, _, { signal }) => send(key, { signal }),
    write: async (key, value, { signal }) => void (await send(key, { method: 'PUT', body: JSON.stringify(value), signal })),
  };
}`;

const local = `
import { defineTarget, server, z } from 'splitbrain';
export default defineTarget({
  name: 'local',
  claims: ['linearizability'],
  options: z.strictObject({ mode: z.string() }),
  nodes: server({ command: ({ address, nodes, options }) => [process.execPath, 'server.mjs', options.mode, address, nodes[0].address] }),
  client: ${client},
});`;

/** The commands create and remove files, which the servers may or may not look at. */
const remote = (ports: readonly number[], verify: string): string => `
import { defineTarget, existing } from 'splitbrain';
const touch = (name) => ({ node }) => 'touch ' + name + '-' + node;
const remove = (name) => ({ node }) => 'rm -f ' + name + '-' + node;
export default defineTarget({
  name: 'remote',
  claims: ['linearizability'],
  nodes: existing({
    addresses: { n1: '127.0.0.1:${ports[0]}', n2: '127.0.0.1:${ports[1]}' },
    commands: {
      kill: touch('killed'), restart: remove('killed'),
      pause: touch('paused'), resume: remove('paused'),
      partition: touch('isolated'), heal: remove('isolated'),
      setClock: touch('skewed'), resetClock: remove('skewed'),
    },
    verify: { ${verify} },
  }),
  client: ${client},
});`;

const servers: Server[] = [];
afterAll(() => servers.forEach((running) => running.close().closeAllConnections()));

/** Starts two servers that share their data, and returns a project that tests them as an existing cluster. */
async function existingProject(obeysCommands: boolean, verify = ''): Promise<string> {
  const values = new Map<string, string>();
  const ports = await Promise.all(
    ['n1', 'n2'].map(async (node) => {
      const is = (state: string): boolean => obeysCommands && existsSync(join(cwd, `${state}-${node}`));
      const running = createServer((request, response) => {
        void (async () => {
          let body = '';
          for await (const chunk of request) body += String(chunk);
          while (is('paused')) await sleep(10);
          if (is('isolated')) return void response.writeHead(504).end();
          if (request.method === 'PUT') values.set(request.url ?? '', body);
          response.end(values.get(request.url ?? '') ?? 'null');
        })().catch(() => response.destroy());
      });
      servers.push(running);
      await new Promise<void>((resolve) => running.listen(0, '127.0.0.1', resolve));
      return (running.address() as AddressInfo).port;
    }),
  );
  const cwd = projectFolder({ 'target.mjs': remote(ports, verify) });
  return cwd;
}

async function run(cwd: string, words: string): Promise<Verdict> {
  const timing = '--time-limit 3s --fault-interval 600ms --fault-duration 1s --quiescence 0ms --rate 60';
  const command = `test --target ./target.mjs --seed 7 --fault-overlap 100% --json --reporter none ${timing} ${words}`;
  const { out, err } = await splitbrain(command.split(' '), { cwd });
  if (out === '') throw new Error(err);
  return JSON.parse(out) as Verdict;
}

/** Returns the verdict, and for each kind of fault either that it had an effect or why not. */
const outcome = ({ valid, faults }: Verdict) => ({
  valid,
  ...Object.fromEntries(
    faults.map(({ kind, effective, noEffect }) => [kind, effective ? 'effective' : noEffect?.kind]),
  ),
});

describe('local processes', () => {
  const project = (): string => projectFolder({ 'target.mjs': local, 'server.mjs': server });
  const bypassed = process.platform === 'linux' ? 'bypassed' : 'no-proxy-traffic';

  test.for(['proxied', 'proxied-short'])(
    'pass if partitions block the traffic between them: %s',
    async (mode, { expect }) => {
      const verdict = await run(project(), `--nodes 2 --faults partition -o mode=${mode}`);
      expect(outcome(verdict)).toEqual({ valid: true, partition: 'effective' });
    },
  );

  test('do not pass if they dial advertised addresses', async ({ expect }) => {
    const verdict = await run(project(), '--nodes 2 --faults partition -o mode=advertised');
    expect(outcome(verdict)).toEqual({ valid: 'unknown', partition: bypassed });
    expect(verdict.reasons.join()).toContain(
      'they may be dialing advertised addresses. Use --cluster docker.',
    );
  });

  test.runIf(process.platform === 'linux').for(['mixed', 'mixed-short'])(
    'do not pass if only some traffic uses the proxy, over lasting or short connections: %s',
    async (mode, { expect }) => {
      const verdict = await run(project(), `--nodes 2 --faults partition -o mode=${mode}`);
      expect(outcome(verdict)).toEqual({ valid: 'unknown', partition: 'bypassed' });
    },
  );
});

describe('an existing cluster', () => {
  test('does not pass if its commands do nothing', async ({ expect }) => {
    const verdict = await run(await existingProject(false), '--faults kill,pause,partition');
    expect(verdict.causes.map(({ kind }) => kind)).toEqual(Array(3).fill('ineffective-fault'));
    expect(Object.values(outcome(verdict))).toContain('answered');
  });

  test.for(['pause', 'partition'])('passes if clients notice a %s', async (kind, { expect }) => {
    const verdict = await run(await existingProject(true), `--faults ${kind}`);
    expect(outcome(verdict)).toEqual({ valid: true, [kind]: 'effective' });
  });

  test('counts a fault that clients do not notice only if its verify command finds it', async ({
    expect,
  }) => {
    const verify = `setClock: ({ node }) => 'test -e skewed-' + node, partition: () => 'exit 1'`;
    const verdict = await run(await existingProject(false, verify), '--faults clock,partition');
    expect(outcome(verdict)).toEqual({ valid: 'unknown', clock: 'effective', partition: 'not-confirmed' });
  });
});
