import { type ChildProcess, execFileSync, spawnSync } from 'node:child_process';
import { existsSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { type AddressInfo, createServer } from 'node:net';
import { join } from 'node:path';
import { execa } from 'execa';
import { afterAll, beforeEach, expect, test, vi } from 'vitest';
import { projectFolder } from '../examples/project-folder.js';
import { bin, splitbrain } from './splitbrain.js';

const server = createServer((socket) => socket.on('error', () => {}).end());
await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
afterAll(() => void server.close());

const cwd = projectFolder({
  'staging.mjs': `import { defineTarget, existing } from 'splitbrain';
export default defineTarget({
  name: 'staging',
  nodes: existing({
    addresses: { n1: '127.0.0.1:${(server.address() as AddressInfo).port}' },
    commands: { pause: () => 'touch paused', resume: () => 'touch healing; sleep 0.3; rm paused healing' },
  }),
  client: () => ({ read: async () => null, write: async () => {} }),
});`,
  // Runs a command on a terminal, and closes the terminal once the fault is injected.
  'hang-up.py': `import os, pty, select, sys
pid, terminal = pty.fork()
if pid == 0: os.execv(sys.argv[1], sys.argv[1:])
while not os.path.exists('paused'):
    if select.select([terminal], [], [], 0.02)[0]: os.read(terminal, 4096)
os.close(terminal)
os.waitpid(pid, 0)`,
});
const env = { XDG_STATE_HOME: join(cwd, 'state') };
const target = ['test', '--target', './staging.mjs'];
const faulty = [
  ...target,
  ...'--faults pause --fault-interval 50ms --fault-duration 60s --time-limit 60s --rate 5 --seed 1'.split(
    ' ',
  ),
];
const has = (file: string): boolean => existsSync(join(cwd, file));
const until = (file: string): Promise<void> =>
  vi.waitUntil(() => has(file), { timeout: 100_000, interval: 10 }).then(() => {});
const journals = (): string[] => readdirSync(join(cwd, 'state/splitbrain/faults'));
const whenPaused = (action: (child: ChildProcess) => unknown) =>
  splitbrain(faulty, { cwd, env, during: (child) => void until('paused').then(() => action(child)) });

beforeEach(() => {
  for (const file of ['paused', 'healing', 'state'])
    rmSync(join(cwd, file), { force: true, recursive: true });
});

test('SIGHUP heals the cluster, even if it arrives twice and the output is closed', async () => {
  const { code } = await whenPaused(async (child) => {
    child.stdout?.destroy();
    child.stderr?.destroy();
    child.kill('SIGHUP');
    await until('healing');
    child.kill('SIGHUP');
  });
  expect([code, has('paused'), journals()]).toEqual([129, false, []]);
});

test.runIf(spawnSync('python3', ['-V']).status === 0)('closing the terminal heals the cluster', async () => {
  await execa('python3', ['hang-up.py', process.execPath, bin, ...faulty], { cwd, env });
  expect([has('paused'), journals()]).toEqual([false, []]);
});

test('after SIGKILL, later runs warn and run no command until the cluster is healed', async () => {
  await whenPaused((child) => child.kill('SIGKILL'));
  const [journal = ''] = journals();
  expect(readFileSync(join(cwd, 'state/splitbrain/faults', journal), 'utf8')).not.toContain('touch');
  const calm = [...target, ...'--faults none --time-limit 50ms --quiescence 0ms --store other'.split(' ')];
  const { err } = await splitbrain(calm, { cwd, env });
  expect(err).toMatch(/never undone[^]*n1 \(127\.0\.0\.1:\d+\) may still be paused[^]*sh -c 'touch healing;/);
  expect([has('paused'), journals()]).toEqual([true, [journal]]);

  execFileSync('sh', [join(cwd, 'store/latest/undo.sh')]);
  expect([has('paused'), journals()]).toEqual([false, []]);
  expect((await splitbrain(calm, { cwd, env })).err).not.toContain('never undone');
});
