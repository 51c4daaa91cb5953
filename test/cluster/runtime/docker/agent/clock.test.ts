// Runs skew-clock on this machine, with a shell as the launcher. ../clock.test.ts tests it in containers.

import { type ChildProcessWithoutNullStreams, execFileSync, spawn, spawnSync } from 'node:child_process';
import { mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { setTimeout as sleep } from 'node:timers/promises';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { shippedFolder } from '../../../../../src/base/compiled-file.js';
import { SkewedClock } from '../../../../../src/cluster/runtime/docker/agent/clock.js';

const DAY_MS = 86_400_000;
const source = join(shippedFolder('src/cluster/runtime/docker/image'), 'skew-clock.c');
const fixture = (name: string): string => join(import.meta.dirname, 'fixtures', name);
const isInstalled = (program: string): boolean =>
  spawnSync('sh', ['-c', `command -v ${program}`]).status === 0;
const isNightly = Boolean(process.env['SPLITBRAIN_NIGHTLY']);

/** Rounds to whole days, so that no delay on a busy machine matters. */
const daysIn = (seconds: string | number): number => Math.round((Number(seconds) * 1000) / DAY_MS) + 0;

const threadStates = (pid: number): string[] =>
  readdirSync(`/proc/${pid}/task`).map(
    (thread) => /\) (\S)/.exec(readFileSync(`/proc/${pid}/task/${thread}/stat`, 'utf8'))?.[1] ?? '',
  );

describe.runIf(process.platform === 'linux' && isInstalled('gcc'))('SkewedClock', { timeout: 60_000 }, () => {
  let dir: string, server: string, tool: string;
  let launcher: ChildProcessWithoutNullStreams;
  let lines: AsyncIterator<string>;
  let clock: SkewedClock;

  const nextLine = async (): Promise<string> => String((await lines.next()).value);
  const run = (command: string): Promise<string> => {
    launcher.stdin.write(`${command}\n`);
    return nextLine();
  };
  /** Starts a command whose exit status follows its output, and returns its first line as a number. */
  const start = async (command: string): Promise<number> => Number(await run(`${command}; echo "exit $?"`));
  /** Kills the server, and checks that nothing else had terminated it. */
  async function kill(pid: number): Promise<void> {
    process.kill(pid, 'SIGKILL');
    expect(await nextLine()).toBe('exit 137');
  }
  const skewBy = (days: number): Promise<void> => clock.set({ offsetMs: days * DAY_MS, driftPpm: 0 });
  /** Returns the errors that a `report` server prints, in days. */
  async function reportOf(pid: number): Promise<number[]> {
    process.kill(pid, 'SIGUSR1');
    return (await nextLine()).split(' ').map(daysIn);
  }
  const wallClocksAt = (days: number): number[] => [days, days, days, days, 0];
  /** Checks a reading, which a preempted thread may get wrong by the length of its wait. */
  const expectReading = async (days: number): Promise<void> =>
    expect(daysIn(((await clock.read()) ?? NaN) / 1000)).toBe(days);

  beforeAll(async () => {
    dir = mkdtempSync(join(tmpdir(), 'splitbrain-clock-'));
    [server, tool] = [join(dir, 'server'), join(dir, 'skew-clock')];
    execFileSync('gcc', ['-static', '-O2', '-Wall', '-Wextra', '-Werror', '-o', tool, source]);
    execFileSync('gcc', ['-static', '-pthread', '-o', server, fixture('clock-server.c')]);
    launcher = spawn(server, ['launcher'], { detached: true });
    lines = createInterface({ input: launcher.stdout })[Symbol.asyncIterator]();
    clock = await SkewedClock.attach(Number(await run('echo $$')), tool);
  }, 60_000);

  afterAll(() => {
    process.kill(-(launcher.pid as number), 'SIGKILL');
    rmSync(dir, { recursive: true });
  });

  test('changes every wall clock of a running static program, and not its monotonic clock', async () => {
    expect(await clock.read()).toBeUndefined();
    const pid = await start(`${server} report`);
    expect(await reportOf(pid)).toEqual(wallClocksAt(0));
    for (const days of [3, -400, 0]) {
      await skewBy(days);
      expect(await reportOf(pid)).toEqual(wallClocksAt(days));
    }
    await clock.set({ offsetMs: -200.5, driftPpm: 0 });
    await expect.poll(() => clock.read(), { timeout: 10_000 }).toBeCloseTo(-200.5, 0);
    await kill(pid);
    expect(await clock.read()).toBeUndefined();
  });

  test('a drift starts when it is set, even if the server starts later', async () => {
    const beforeSet = Date.now();
    await clock.set({ offsetMs: 700, driftPpm: -500_000 });
    const afterSet = Date.now();
    await sleep(200);
    const pid = await start(`${server} report`);
    const beforeRead = Date.now();
    const errorMs = await clock.read();
    expect(errorMs).toBeLessThan(700 - (beforeRead - afterSet) / 2 + 5);
    expect(errorMs).toBeGreaterThan(700 - (Date.now() - beforeSet) / 2 - 5);
    await kill(pid);
  });

  test('a new program is skewed from its first instruction, whichever thread or process starts it', async () => {
    await skewBy(2);
    for (const wrapper of ['', 'env -i', `${server} spawn-from-thread`, 'setsid -w']) {
      expect((await run(`${wrapper} ${server} print`)).split(' ').map(daysIn)).toEqual(wallClocksAt(2));
    }
    for (const command of ['sh -c "(date +%s | cat)"', `'${process.execPath}' -p 'Date.now() / 1000'`]) {
      expect(daysIn(Number(await run(command)) - Date.now() / 1000)).toBe(2);
    }
  });

  test('a change reaches every process, including one whose main thread has exited', async () => {
    const pids = [];
    for (const mode of [...Array<string>(20).fill('report'), 'report-without-main-thread']) {
      pids.push(Number(await run(`${server} ${mode} &`)));
    }
    await skewBy(5);
    for (const pid of pids) {
      await expectReading(5);
      expect(await reportOf(pid)).toEqual(wallClocksAt(5));
      process.kill(pid, 'SIGKILL');
    }
    expect(await run('wait; echo done')).toBe('done');
  });

  test('a paused server can be set and read, and stays paused', async () => {
    const pid = await start(`${server} report`);
    process.kill(pid, 'SIGSTOP');
    await expect.poll(() => threadStates(pid), { timeout: 10_000 }).toEqual(['t']);
    const report = reportOf(pid);
    await skewBy(6);
    await expectReading(6);
    expect(await Promise.race([report, sleep(100, 'no report')])).toBe('no report');
    await skewBy(7);
    process.kill(pid, 'SIGCONT');
    expect(await report).toEqual(wallClocksAt(7));
    await kill(pid);
  });

  test('the launcher sees exit codes and fatal signals', async () => {
    expect(await run('sh -c "exit 42"; echo $?')).toBe('42');
    process.kill(await start(`${server} report`), 'SIGTERM');
    expect(await nextLine()).toBe('exit 143');
  });

  test.runIf(process.arch === 'x64')(
    'neither a reading nor an ignored signal makes epoll_wait fail',
    async () => {
      await skewBy(1);
      const pid = await start(`${server} epoll`);
      for (const disturb of [() => expectReading(1), () => process.kill(pid, 'SIGCHLD'), () => sleep(50)]) {
        await expect.poll(() => threadStates(pid), { timeout: 10_000 }).toEqual(['S']);
        await disturb();
      }
      await kill(pid);
    },
  );

  test('a reading aborts a restartable sequence, as preemption does', async () => {
    await skewBy(1);
    const pid = await start(`${server} rseq`);
    for (let round = 0; round < 10; round++) {
      await sleep(5);
      await expectReading(1);
    }
    await kill(pid);
  });

  test('threads, signals and sleeps are unharmed by concurrent changes, readings and pauses', async () => {
    await skewBy(0);
    const pid = await start(`${server} stress`);
    for (let round = 1; round <= (isNightly ? 3_000 : 100); round++) {
      const calls = Promise.all([skewBy(round), expectReading(round)]);
      await Promise.resolve();
      if (round % 3 !== 0) process.kill(pid, round % 3 === 1 ? 'SIGSTOP' : 'SIGCONT');
      await calls;
    }
    await kill(pid);
  });

  test('a server may be killed while its clock is read', async () => {
    await skewBy(1);
    for (let round = 0; round < 20; round++) {
      const pid = await start(`${server} stress`);
      const readings = Promise.all(Array.from({ length: 5 }, () => clock.read()));
      await sleep(round % 3);
      await kill(pid);
      for (const errorMs of await readings) expect(daysIn((errorMs ?? DAY_MS) / 1000)).toBe(1);
    }
  });

  test('attaching fails if the process cannot be traced', async () => {
    // A process can have only one tracer.
    await expect(SkewedClock.attach(launcher.pid as number, tool)).rejects.toThrow('allows ptrace');
  });

  describe.runIf(isNightly)('other toolchains', () => {
    test.for([
      ['go', `CGO_ENABLED=0 go build -o program ${fixture('clock.go')}`, './program'],
      ['rustc', `rustc -o program ${fixture('clock.rs')}`, './program'],
      ['javac', `javac -d . ${fixture('Clock.java')}`, 'java Clock'],
    ] as const)('skews a program built with %s', async ([compiler, build, command], { skip }) => {
      skip(!isInstalled(compiler));
      execFileSync('sh', ['-c', build], { cwd: dir });
      await skewBy(-3);
      expect(daysIn((await start(`cd ${dir} && ${command}`)) - Date.now() / 1000)).toBe(-3);
      const pid = Number(await nextLine());
      for (let round = 1; round <= 500; round++) {
        await skewBy(round);
        await expectReading(round);
      }
      await kill(pid);
    });

    test.runIf(isInstalled('musl-gcc'))('skews a static musl program', async () => {
      execFileSync('musl-gcc', ['-static', '-o', join(dir, 'musl'), fixture('clock-server.c')]);
      await skewBy(4);
      expect((await run(`${dir}/musl print`)).split(' ').map(daysIn)).toEqual(wallClocksAt(4));
    });
  });
});
