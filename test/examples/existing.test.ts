import { spawnSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { execa } from 'execa';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { splitbrain } from '../cli/splitbrain.js';
import { type Machine, prepareMachines, startMachine } from '../cluster/runtime/existing/ssh-machine.js';
import { projectFolder } from './project-folder.js';

const page = readFileSync(join(import.meta.dirname, '..', '..', 'docs', 'servers.md'), 'utf8');
const [, shown = ''] = /^```ts\n\/\/ staging\.ts\n([\s\S]*?)^```/m.exec(page) ?? [];

// Other systems have only one loopback address.
const why =
  process.platform !== 'linux'
    ? 'needs Linux'
    : spawnSync('ssh', ['-V']).status === 0
      ? ''
      : 'ssh is missing';

const freePort = (): Promise<number> =>
  new Promise((resolve) => {
    const server = createServer().listen(0, '127.0.0.1', () => {
      const { port } = server.address() as { port: number };
      server.close(() => resolve(port));
    });
  });

describe.runIf(why === '')(`an existing cluster, over SSH${why && ` (${why})`}`, () => {
  let folder: string;
  let cwd: string;
  let env: NodeJS.ProcessEnv;
  const machines: Machine[] = [];
  const deeds = (): string[] => readFileSync(join(folder, 'deeds'), 'utf8').trim().split('\n');

  beforeAll(async () => {
    folder = mkdtempSync(join(tmpdir(), 'splitbrain-machines-'));
    const [port, sshPort] = [await freePort(), await freePort()];
    prepareMachines(folder, sshPort);
    for (const host of ['127.0.0.2', '127.0.0.3', '127.0.0.4']) {
      const machine = await startMachine(folder, { host, port, sshPort });
      machines.push(machine);
      expect(await machine.run('sudo systemctl start kv')).toBe(0);
    }
    const target = shown.replace(
      /db(\d)\.example:8080/g,
      (_, number) => `127.0.0.${Number(number) + 1}:${port}`,
    );
    cwd = projectFolder({ 'staging.ts': target });
    env = { PATH: `${join(folder, 'bin')}:${process.env['PATH']}` };
  });
  afterAll(async () => {
    rmSync(join(folder, 'broken'), { force: true });
    for (const machine of machines) {
      await machine.run('sudo systemctl kill -s KILL kv');
      await machine.stop();
    }
    rmSync(folder, { recursive: true });
  });

  const run = (words: string, during?: Parameters<typeof splitbrain>[1]['during']) =>
    splitbrain(['test', '--target', './staging.ts', ...words.split(' ')], {
      cwd,
      env,
      ...(during && { during }),
    });

  test('is tested with the faults of its commands, twice on the same data, and left as it was', async () => {
    writeFileSync(join(folder, 'deeds'), '');
    const faulty = await run(
      '--time-limit 3s --fault-interval 700ms --quiescence 200ms --rate 50 --fault-overlap 100% --seed 1',
    );
    expect(faulty.code, `${faulty.out}\n${faulty.err}`).toBe(0);
    expect(faulty.err).toContain('staging on 3 nodes (existing)');
    const done = deeds();
    const count = (what: string): number => done.filter((line) => line.includes(what)).length;
    for (const [deed, undoing] of [
      ['-s KILL', 'start'],
      ['-s STOP', '-s CONT'],
      ['iptables -A', 'iptables -D'],
    ] as const) {
      expect(count(deed), deed).toBeGreaterThan(0);
      expect(count(undoing), undoing).toBe(count(deed));
    }
    const calm = await run('--faults none --time-limit 1500ms --quiescence 0ms --seed 2');
    expect(calm.code, `${calm.out}\n${calm.err}`).toBe(0);
    expect(deeds()).toEqual(done);
  });

  test('is healed after Ctrl-C', async () => {
    writeFileSync(join(folder, 'deeds'), '');
    const { code } = await run('--faults kill --fault-interval 100ms --fault-duration 60s', (child) => {
      const timer = setInterval(() => {
        if (!deeds().some((line) => line.includes('KILL'))) return;
        clearInterval(timer);
        child.kill('SIGINT');
      }, 20);
    });
    expect(code).toBe(130);
    const done = deeds();
    expect(done.filter((line) => line.includes('start'))).toHaveLength(
      done.filter((line) => line.includes('KILL')).length,
    );
  });

  test('prints the commands to run if it cannot be healed', async () => {
    writeFileSync(join(folder, 'deeds'), '');
    const { code, err } = await run(
      '--faults pause --fault-interval 100ms --fault-duration 300ms',
      (child) => {
        const timer = setInterval(() => {
          if (!deeds().some((line) => line.includes('STOP'))) return;
          clearInterval(timer);
          writeFileSync(join(folder, 'broken'), '');
        }, 20);
        child.once('exit', () => clearInterval(timer));
      },
    );
    rmSync(join(folder, 'broken'));
    expect(code).toBe(255);
    expect(err).toMatch(/The resume command for n\d failed: it exited with code 1:\nno right to do that/);
    const [, commands = ''] = /The cluster has not been healed\. .*run:\n([^]*)$/.exec(err) ?? [];
    expect(commands).toMatch(/^ {2}ssh 127\.0\.0\.\d 'sudo systemctl kill -s CONT kv'$/m);
    expect(await execa('sh', ['-c', commands], { env, reject: false })).toMatchObject({ exitCode: 0 });
  });
});
