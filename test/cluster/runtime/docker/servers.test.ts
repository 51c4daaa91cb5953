import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, afterEach, expect, test } from 'vitest';
import type { OpenClient } from '../../../../src/api/client-functions.js';
import type { Completion } from '../../../../src/api/client.js';
import { server, type ServerDefinition } from '../../../../src/api/server.js';
import { createServerContainers } from '../../clusters.js';
import { holderImageTag } from '../../../../src/cluster/runtime/docker/images.js';
import { docker, execIn, inDocker } from './inspect-docker.js';
import { timed } from './timed.js';
import { describeWithDocker } from './with-docker.js';

const example = join(import.meta.dirname, '..', '..', '..', '..', 'examples', 'python-primary-backup');
const nodes = ['n1', 'n2', 'n3'];
const dir = mkdtempSync(join(tmpdir(), 'splitbrain-containers-'));
afterAll(() => rmSync(dir, { recursive: true }));

const notes: ServerDefinition = {
  command: ({ address, dir: data, nodes: all }) => [
    ...['python3', 'notes.py', 'anywhere', address, data],
    ...all.map((node) => node.address),
  ],
  packages: ['python3'],
};

const http: OpenClient = ({ url }) => ({
  read: async (key, _, { signal }) => (await fetch(`${url}/${key}`, { signal })).json(),
  write: async (key, value, { signal }) => {
    const { ok } = await fetch(`${url}/${key}`, { method: 'PUT', body: JSON.stringify(value), signal });
    if (!ok) throw new Error('not written');
  },
});

type Containers = ReturnType<typeof createServerContainers>;
const created: Containers[] = [];

function create(definition: ServerDefinition, more: object = {}): Containers {
  const cluster = createServerContainers({
    ...{ definition, client: http, nodes, options: {}, bugs: [], dir, cwd: example },
    ...more,
  });
  created.push(cluster);
  return cluster;
}

let processes = 0;

/** Invokes an operation of a new process and resolves with its completion. */
function invoke(
  cluster: Containers,
  node: string,
  type: 'read' | 'write',
  value: number | null = null,
  timeoutMs = 10_000,
): Promise<Completion> {
  return new Promise((resolve) =>
    cluster.request('c0', node, { type, key: 'x', value, process: processes++ }, timeoutMs, (result) => {
      if (result.kind === 'reply') resolve(result.body['completion'] as Completion);
    }),
  );
}

const read = async (cluster: Containers, node: string) => (await invoke(cluster, node, 'read')).value;

/** Writes to the primary until another node has the value, because replication may take long on a busy machine. */
async function spread(cluster: Containers, value: number, node: string): Promise<void> {
  const written = async () => {
    await invoke(cluster, 'n1', 'write', value);
    return read(cluster, node);
  };
  await expect.poll(written, { timeout: 30_000 }).toBe(value);
}

describeWithDocker('servers in any language, in containers', () => {
  afterEach(async () => {
    for (const cluster of created.splice(0)) {
      await cluster.stop();
      expect(await inDocker(cluster.runId)).toEqual([]);
    }
  });

  test('servers can be partitioned, paused and killed, and keep their files across a restart', async () => {
    const cluster = create(notes);
    const { faults, runId } = cluster;
    const crashes: string[] = [];
    cluster.onCrash((node, reason) => crashes.push(`${node}: ${reason}`));
    await cluster.start();
    await spread(cluster, 1, 'n3');

    await faults.partition([['n1', 'n3']]);
    await spread(cluster, 2, 'n2');
    expect(await read(cluster, 'n3')).toBe(1);
    await faults.heal([['n1', 'n3']]);
    await spread(cluster, 3, 'n3');

    await faults.partition([['clients', 'n2']]);
    // This is a read, because a write would still arrive after healing.
    expect((await invoke(cluster, 'n2', 'read', null, 300)).error).toEqual({ kind: 'timeout' });
    await faults.heal([['clients', 'n2']]);
    await faults.pause(['n2']);
    expect((await invoke(cluster, 'n2', 'read', null, 300)).error).toEqual({ kind: 'timeout' });
    await faults.resume(['n2']);
    expect((await invoke(cluster, 'n2', 'read')).type).toBe('ok');

    await faults.kill(['n1'], 'kept');
    const refused = { type: 'fail', error: { kind: 'refused' } };
    expect(await invoke(cluster, 'n1', 'write', 5)).toMatchObject(refused);
    await faults.restart(['n1']);
    expect(await read(cluster, 'n1')).toBe(3);

    expect(crashes).toEqual([]);
    await execIn(`splitbrain-${runId}-n3`, [
      'python3',
      '-c',
      'import glob, os; [os.kill(int(p.split("/")[2]), 15) for p in glob.glob("/proc/[0-9]*/cmdline") if b"notes.py\\0" in open(p, "rb").read()]',
    ]);
    await expect.poll(() => crashes).toEqual(['n3: it exited on SIGTERM']);
    const log = readFileSync(join(dir, 'logs', 'n1.log'), 'utf8');
    expect(log).toMatch(
      /^[\d.]+ primary with 0 notes$[^]*^--- exited on SIGKILL[^]*^[\d.]+ primary with 1 notes$/m,
    );
  });

  test('a server has its own clock, and is killed with its children', async () => {
    const cwd = join(dir, 'work');
    mkdirSync(cwd, { recursive: true });
    writeFileSync(
      join(cwd, 'clock.mjs'),
      `import { createServer } from 'node:http';
       const [host, ...ports] = process.argv.slice(2);
       for (const port of ports) createServer((_, answer) => answer.end(String(Date.now()))).listen(port, host);`,
    );
    const cluster = create(
      {
        // The shell does not exec the command, so it remains the parent.
        command: ({ host, ports }) => [
          'sh',
          '-c',
          // Some servers put their children in a new session, which a signal to the process group does not reach.
          `setsid --wait node clock.mjs ${host} ${Object.values(ports).join(' ')}; true`,
        ],
        ports: ['client', 'peer'],
      },
      { cwd, nodes: ['n1'], reach: 'published-port', needs: ['clock'] },
    );
    await cluster.start();
    await cluster.faults.kill(['n1'], 'kept');
    // Zombies count against the container's limit on processes.
    const zombies = () =>
      execIn(`splitbrain-${cluster.runId}-n1`, [
        'sh',
        '-c',
        "cat /proc/[0-9]*/stat | grep -c ') Z ' || true",
      ]);
    await expect.poll(zombies).toMatch(/^0\s*$/);
    // The ports would still be in use if the child had survived.
    await cluster.faults.restart(['n1']);
    await cluster.faults.setClock('n1', { offsetMs: 3_600_000, driftPpm: 0 });
    const now = (await read(cluster, 'n1')) as number;
    expect(Math.abs(now - Date.now() - 3_600_000)).toBeLessThan(60_000);
  });

  test('a server can run out of space on its own disk, and continues when the disk is healed', async () => {
    const cwd = join(dir, 'journal');
    mkdirSync(cwd, { recursive: true });
    writeFileSync(
      join(cwd, 'journal.mjs'),
      // The exit is reported late, because the orphan that the server leaves behind holds its output open.
      `import { spawn } from 'node:child_process';
       import { appendFileSync, readFileSync } from 'node:fs';
       import { createServer } from 'node:http';
       const [host, port, folder] = process.argv.slice(2);
       spawn('sleep', ['30'], { detached: true, stdio: 'inherit' }).unref();
       const file = folder + '/journal';
       appendFileSync(file, '');
       createServer((request, answer) => {
         if (request.method === 'PUT') appendFileSync(file, 'x'.repeat(10_000));
         answer.end(String(readFileSync(file).length));
       }).listen(port, host);`,
    );
    const command: NonNullable<ServerDefinition['command']> = ({ host, port, dir: data }) => [
      ...['node', 'journal.mjs', host, port, data],
    ];
    const cluster = create({ command }, { cwd, nodes: ['n1'], needs: ['power'] });
    const crashes: string[] = [];
    cluster.onCrash((_, reason) => crashes.push(reason));
    await cluster.start();
    expect((await invoke(cluster, 'n1', 'write', 1)).type).toBe('ok');
    await cluster.faults.failDisk(['n1'], 'full');
    expect(await read(cluster, 'n1')).toBe(10_000);
    // The server exits on the uncaught error, and cannot restart either.
    expect((await invoke(cluster, 'n1', 'write', 1)).type).toBe('info');
    await cluster.faults.restart(['n1']);
    expect((await invoke(cluster, 'n1', 'write', 1)).type).not.toBe('ok');
    // On a slow machine, one fault can follow another this closely.
    await Promise.all([cluster.faults.healDisk(['n1']), cluster.faults.failDisk(['n1'], 'full')]);
    await cluster.faults.healDisk(['n1']);
    expect((await invoke(cluster, 'n1', 'write', 1)).type).toBe('ok');
    expect(await read(cluster, 'n1')).toBeGreaterThanOrEqual(20_000);
    expect(crashes).toEqual([]);
    expect(readFileSync(join(dir, 'logs', 'n1.log'), 'utf8')).toContain('ENOSPC');
  });

  test('a server that meets a disk error while it starts is restarted, even if it exits only after the healing', async () => {
    const script = `const fs = require('node:fs');
      const [host, port, folder] = process.argv.slice(1);
      const sync = () => { try { fs.fsyncSync(fs.openSync(folder + '/log', 'a')); return true; } catch { return false; } };
      if (sync()) require('node:http').createServer((_, response) => response.end('1')).listen(port, host);
      else setInterval(() => sync() && process.exit(1), 50);`;
    const cluster = create(
      { command: ({ host, port, dir: data }) => ['node', '-e', script, host, port, data] },
      { nodes: ['n1'], needs: ['fsync'] },
    );
    await cluster.start();
    await cluster.faults.kill(['n1'], 'kept');
    await cluster.faults.failDisk(['n1'], 'error');
    const restarted = cluster.faults.restart(['n1']);
    const failedCalls = async () => (await cluster.monitor?.disk('n1'))?.failedCalls;
    await expect.poll(failedCalls, { timeout: 30_000 }).toBeGreaterThan(0);
    await cluster.faults.healDisk(['n1']);
    await restarted;
    expect(await read(cluster, 'n1')).toBe(1);
  });

  test('a power loss discards unsynced writes, and fsync can be slow, fail or lie', async () => {
    const cwd = join(dir, 'power');
    mkdirSync(cwd, { recursive: true });
    writeFileSync(
      join(cwd, 'journal.mjs'),
      `import { closeSync, fsyncSync, openSync, readFileSync, writeSync } from 'node:fs';
       import { createServer } from 'node:http';
       const [host, port, folder] = process.argv.slice(2);
       const file = openSync(folder + '/journal', 'a');
       writeSync(file, 's');
       // As MariaDB does.
       createServer().listen(folder + '/socket-' + process.pid);
       process.on('SIGINT', () => setTimeout(() => process.exit(writeSync(file, 'e') - 1), 100));
       createServer((request, answer) => {
         if (request.method === 'PUT') request.once('data', (value) => {
           writeSync(file, value);
           if (value > 0) fsyncSync(file);
           answer.end();
         });
         else answer.end(JSON.stringify(readFileSync(folder + '/journal', 'utf8')));
       }).listen(port, host);`,
    );
    const command: NonNullable<ServerDefinition['command']> = ({ host, port, dir: data }) => [
      ...['node', 'journal.mjs', host, port, data],
    ];
    const cluster = create({ command, stopSignal: 'SIGINT' }, { cwd, nodes: ['n1'], needs: ['power'] });
    await cluster.start();
    // Writes from before the run are durable, as if they had been fsynced.
    await new Promise<void>((begin) => {
      cluster.run(() => begin()).catch(() => {});
    });
    for (const value of [0, 1, 0, 0]) expect((await invoke(cluster, 'n1', 'write', value)).type).toBe('ok');
    expect(await read(cluster, 'n1')).toBe('s0100');
    // A plain kill loses nothing, whatever the plan specifies for the simulator.
    await cluster.faults.kill(['n1'], 'lost');
    await cluster.faults.restart(['n1']);
    expect(await read(cluster, 'n1')).toBe('s0100s');
    await timed('cut power to a node', () => cluster.faults.losePower?.(['n1']));
    await cluster.faults.restart(['n1']);
    expect(await read(cluster, 'n1')).toBe('s01s');
    // The server's socket is discarded too.
    expect((await cluster.monitor?.disk('n1'))?.discardedWrites).toBeGreaterThanOrEqual(3);

    await cluster.faults.slowDisk?.(['n1'], 300);
    expect(await timed('write with a slow sync', () => invoke(cluster, 'n1', 'write', 1))).toBeGreaterThan(
      300,
    );
    await cluster.faults.slowDisk?.(['n1'], 0);
    // The server exits on the uncaught error, and is restarted when the disk heals.
    const crashes: string[] = [];
    cluster.onCrash((_, reason) => crashes.push(reason));
    await cluster.faults.failDisk(['n1'], 'error');
    expect((await invoke(cluster, 'n1', 'write', 0)).type).toBe('ok');
    expect((await invoke(cluster, 'n1', 'write', 2)).type).toBe('info');
    await cluster.faults.healDisk(['n1']);
    expect(await read(cluster, 'n1')).toBe('s01s1s');
    expect(crashes).toEqual([]);
    await cluster.faults.failDisk(['n1'], 'lying');
    expect((await invoke(cluster, 'n1', 'write', 3)).type).toBe('ok');
    await cluster.faults.losePower?.(['n1']);
    await cluster.faults.healDisk(['n1']);
    await cluster.faults.restart(['n1']);
    expect(await read(cluster, 'n1')).toBe('s01s1s');
    // A graceful shutdown lets the server finish its work.
    await cluster.faults.shutDown(['n1']);
    await cluster.faults.restart(['n1']);
    expect(await read(cluster, 'n1')).toBe('s01s1ses');
    expect(crashes).toEqual([]);
  });

  test(
    'an image runs with its own entrypoint, user, ports and data directory',
    { timeout: 400_000 },
    async () => {
      const cwd = join(dir, 'image');
      mkdirSync(cwd, { recursive: true });
      writeFileSync(
        join(cwd, 'Dockerfile'),
        `FROM ${holderImageTag()}
       COPY server.cjs /srv/
       RUN install -d -o 1234 /var/lib/app && echo seed > /var/lib/app/file && ln -s /var/lib /link
       USER 1234
       ENV GREETING=hello
       WORKDIR /var/lib/app
       ENTRYPOINT ["node", "/srv/server.cjs"]
       CMD ["default"]`,
      );
      writeFileSync(
        join(cwd, 'server.cjs'),
        `const fs = require('node:fs');
       const facts = [process.getuid(), process.env.GREETING, process.cwd(), ...process.argv.slice(2), ...fs.readdirSync('.')];
       fs.writeFileSync('unsynced', 'x');
       require('node:http').createServer((_, response) => response.end(JSON.stringify(facts.join(' ')))).listen(80);`,
      );
      const fixed = { ports: { http: 80 }, dataDir: '/link/app' };
      const built = create({ ...fixed, dockerfile: 'Dockerfile' }, { cwd, nodes: ['n1'], needs: ['power'] });
      await built.start();
      expect(await read(built, 'n1')).toBe('1234 hello /var/lib/app default file');
      await built.faults.losePower?.(['n1']);
      await built.faults.restart(['n1']);
      expect(await read(built, 'n1')).toBe('1234 hello /var/lib/app default file');
      await built.faults.kill(['n1'], 'kept');
      await built.faults.restart(['n1']);
      expect(await read(built, 'n1')).toBe('1234 hello /var/lib/app default file unsynced');
      // A wiped directory is like a new volume, which has the image's files.
      await built.faults.kill(['n1'], 'kept');
      await built.faults.disks?.wipe(['n1']);
      await built.faults.restart(['n1']);
      expect(await read(built, 'n1')).toBe('1234 hello /var/lib/app default file');

      const { Image, Mounts } = await docker.getContainer(`splitbrain-${built.runId}-n1`).inspect();
      const image = 'splitbrain-test:own';
      await docker.getImage(Image).tag({ repo: 'splitbrain-test', tag: 'own' });
      try {
        const named = create({ ...fixed, image, args: ({ id }) => [id] }, { cwd, nodes: ['n1'] });
        await named.start();
        expect(await read(named, 'n1')).toBe('1234 hello /var/lib/app n1 file');
        // An image from the command line replaces the base of a Dockerfile.
        writeFileSync(join(cwd, 'OnBase'), 'ARG BASE=debian:trixie-slim\nFROM $BASE\n');
        const chosen = create({ ...fixed, dockerfile: 'OnBase' }, { cwd, nodes: ['n1'], image });
        await chosen.start();
        expect(await read(chosen, 'n1')).toBe('1234 hello /var/lib/app default file');
      } finally {
        await docker.getImage(image).remove();
      }
      // The data volume is anonymous, so it has no label.
      await built.stop();
      for (const { Name = '' } of Mounts)
        await expect(docker.getVolume(Name).inspect()).rejects.toThrow('404');
    },
  );

  test('start rejects with the reason if a server cannot run, and leaves nothing behind', async () => {
    const missing = create({ command: () => ['no-such-program'] }, { nodes: ['n1'] });
    await expect(missing.start()).rejects.toThrow(/Node n1 did not start: .*no-such-program.*packages/);
    const notListening = create(
      {
        command: () => ['node', '-e', 'require("net").createServer().listen(81, "127.0.0.1")'],
        startTimeoutMs: 4_000,
      },
      { nodes: ['n1'] },
    );
    await expect(notListening.start()).rejects.toThrow(
      /was not ready within 4000 ms\. It must listen on .* on port 7000, but it listens on 127\.0\.0\.1:81\./,
    );
  });
});

test('server rejects an invalid image definition', () => {
  const command = () => ['true'];
  expect(() => server({ command, packages: ['python3; reboot'] })).toThrow('is not a Debian package name');
  expect(() => server({ command, image: 'own', dockerfile: 'Dockerfile' })).toThrow('not both');
  expect(() => server({ command, datadir: '/data' } as never)).toThrow(
    /Unknown field of a server "datadir".* dataDir/,
  );
  expect(() => server({ command, ports: [8080] as never })).toThrow('names with numbers');
  expect(() => server({ args: command })).toThrow('A server needs a command');
  expect(() => server({ image: 'own', dataDir: 'data' })).toThrow('must be an absolute path');
  expect(() => server({ image: 'own', ports: { http: 0 } })).toThrow('names with numbers');
  expect(() => server({ image: 'own', clusters: ['processes'] })).toThrow('cannot run as local processes');
  expect(server({ command, ports: { http: 80 } }).clusters).toEqual(['docker']);
});
