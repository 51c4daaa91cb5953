// Tests the FUSE file system and its class in a container of the real image, without a cluster.

import { randomUUID } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { createInterface } from 'node:readline';
import { PassThrough } from 'node:stream';
import { isDeepStrictEqual } from 'node:util';
import { afterAll, beforeAll, beforeEach, expect, test } from 'vitest';
import type { CrashPoint, PowerFailure } from '../../../../../src/api/cluster.js';
import type { DiskCounters } from '../../../../../src/api/monitor.js';
import { compiledFile } from '../../../../../src/base/compiled-file.js';
import { type Draws, stream } from '../../../../../src/base/random.js';
import type { FaultyDisk } from '../../../../../src/cluster/runtime/docker/agent/faulty-disk.js';
import { packCode } from '../../../../../src/cluster/runtime/docker/code-archive.js';
import { holderImageTag } from '../../../../../src/cluster/runtime/docker/images.js';
import { runLabels } from '../../../../../src/cluster/runtime/docker/resources.js';
import { isNightly } from '../../../../nightly.js';
import { docker } from '../inspect-docker.js';
import { describeWithDocker } from '../with-docker.js';
import { type Call, CrashModel, type Tree } from './crash-model.js';

const ROUNDS = isNightly ? 400 : 40;
/** Longer than a test may take, so a test that waits for such an fsync fails. */
const FOREVER_MS = 600_000;

let request: <Result>(method: string, ...args: unknown[]) => Promise<Result>;
let removeContainer: (() => Promise<unknown>) | undefined;

async function startDriver(): Promise<void> {
  const module = compiledFile(
    new URL('../../../../../src/cluster/runtime/docker/agent/faulty-disk.ts', import.meta.url),
  );
  const code = packCode([module], '/code');
  const driver = readFileSync(new URL('fixtures/disk-driver.mjs', import.meta.url), 'utf8');
  const container = await docker.createContainer({
    Image: holderImageTag(),
    Entrypoint: [
      'node',
      '--input-type=module',
      '--eval',
      driver,
      JSON.stringify(code.files),
      code.pathOf(module),
    ],
    Labels: runLabels(randomUUID()),
    OpenStdin: true,
    StdinOnce: true,
    HostConfig: {
      Init: true,
      NetworkMode: 'none',
      CapAdd: ['SYS_ADMIN', 'SYS_PTRACE'],
      SecurityOpt: ['apparmor=unconfined'],
      Devices: [{ PathOnHost: '/dev/fuse', PathInContainer: '/dev/fuse', CgroupPermissions: 'rwm' }],
      Tmpfs: { '/tmp': '' },
      Mounts: [{ Type: 'volume', Source: '', Target: '/data' }],
    },
  });
  removeContainer = () => container.remove({ force: true, v: true });
  const socket = await container.attach({
    stream: true,
    hijack: true,
    stdin: true,
    stdout: true,
    stderr: true,
  });
  const output = new PassThrough();
  docker.modem.demuxStream(socket, output, process.stderr);
  socket.on('end', () => output.end());
  const responses = createInterface({ input: output })[Symbol.asyncIterator]();
  await container.start();
  request = async <Result>(...message: unknown[]) => {
    socket.write(`${JSON.stringify(message)}\n`);
    return JSON.parse(String((await responses.next()).value)) as Result;
  };
}

const disk = <Method extends keyof FaultyDisk>(method: Method, ...args: Parameters<FaultyDisk[Method]>) =>
  request<void>('disk', method, ...args);
const counters = () => request<DiskCounters>('disk', 'counters');
/** Runs a script in the data directory, but not as a part of the server. Resolves with its output. */
const sh = (script: string) => request<string>('sh', `cd $DATA && { ${script}; }`);
/** Starts a script in the data directory as a part of the server. */
const launch = (script: string) => request<void>('launch', script);
const until = <Value>(read: () => Promise<Value>) => expect.poll(read, { timeout: 30_000, interval: 10 });
/** Counts the live processes with this name. */
const running = async (name: string) =>
  Number(await request('sh', `cat /proc/[0-9]*/stat 2>/dev/null | grep -c '(${name}) [^Z]'`));

async function powerCycle(failure?: PowerFailure): Promise<void> {
  await (failure ? disk('losePower', failure) : disk('losePower'));
  await disk('powerOn');
}

async function reset(): Promise<void> {
  await sh('find . -mindepth 1 -delete');
  await disk('flush');
}

/** Returns a random call that succeeds in the model's state, or undefined if the drawn one would not. */
function drawCall(model: CrashModel, draws: Draws): Call | undefined {
  const below = (limit: number): number => Math.floor(draws.unit() * limit);
  const pick = <Item>(items: readonly Item[]): Item | undefined => items[below(items.length)];
  const tree = model.tree();
  const paths = Object.keys(tree);
  const files = paths.filter((path) => tree[path]?.type === 'file');
  const directories = ['', ...paths.filter((path) => tree[path]?.type === 'directory')];
  const [file, from] = [pick(files), pick(paths)];
  const path = `${pick(directories)}/${pick(['a', 'b', 'c', 'd'])}`;
  const isDirectory = (name: string): boolean => directories.includes(name);
  const isEmpty = (name: string): boolean => !paths.some((other) => other.startsWith(`${name}/`));
  const canRename = (source: string): boolean =>
    !path.startsWith(`${source}/`) &&
    !model.isSameInode(source, path) &&
    (!tree[path] || (isDirectory(path) === isDirectory(source) && isEmpty(path)));
  // Files stay within one page, so that the kernel does not split writes.
  const text = String.fromCharCode(65 + below(26)).repeat(1 + below(1_500));
  const weighted: [number, Call | undefined | false | ''][] = [
    [5, !tree[path] && { type: 'create', path }],
    [1, !tree[path] && { type: 'mkdir', path }],
    [1, !tree[path] && { type: 'symlink', path, target: text.slice(0, 9) }],
    [1, !tree[path] && file && { type: 'link', from: file, path }],
    [5, from && canRename(from) && { type: 'rename', from, path }],
    [2, from && isEmpty(from) && { type: isDirectory(from) ? 'rmdir' : 'unlink', path: from }],
    [10, file && { type: 'write', path: file, offset: below(2_000), text }],
    [2, file && { type: 'truncate', path: file, size: below(3_000) }],
    [2, file && { type: 'fsync', path: file }],
    [1, { type: 'fsync', path: pick(directories) ?? '' }],
  ];
  return pick(weighted.flatMap(([weight, call]) => Array.from({ length: weight }, () => call))) || undefined;
}

/** Makes random calls on an empty disk until the power fails, in every other round at a crash point. */
async function crashAtRandom(round: number, unsynced: PowerFailure['unsynced']) {
  const draws = stream(String(round), unsynced);
  const failure = { unsynced, seed: round };
  const point: CrashPoint | undefined =
    round % 2 === 0
      ? undefined
      : { call: (['write', 'fsync', 'rename'] as const)[round % 3] ?? 'write', nth: 1 + (round % 7) };
  const model = new CrashModel();
  const calls: Call[] = [];
  const isAtPoint = (): boolean => calls.filter(({ type }) => type === point?.call).length === point?.nth;
  while (point ? !isAtPoint() : calls.length < 40) {
    const call = drawCall(model, draws);
    if (!call) continue;
    calls.push(call);
    if (!(call.type === 'fsync' && isAtPoint())) model.apply(call);
  }
  await reset();
  const before = await request<number>('crashPoints');
  if (point) await disk('setCrashPoint', point, failure);
  expect(await request('calls', calls), `round ${round}`).toBe(calls.length - (point ? 1 : 0));
  if (point) await disk('powerOn');
  else {
    // A restart neither loses anything nor makes it durable.
    if (round % 4 === 0) await disk('powerOn');
    expect(await request('tree'), `round ${round}`).toEqual(model.tree());
    await powerCycle(failure);
  }
  expect(await request('crashPoints')).toBe(before + (point ? 1 : 0));
  return { model, found: await request<Tree>('tree') };
}

describeWithDocker('the faulty disk', () => {
  beforeAll(startDriver);
  afterAll(() => removeContainer?.());
  beforeEach(async () => {
    await disk('heal');
    await disk('slow', 0);
    await powerCycle();
    await reset();
  });

  test('lost: a power failure leaves exactly what the reference model calls durable', async () => {
    for (let round = 0; round < ROUNDS; round++) {
      const { model, found } = await crashAtRandom(round, 'lost');
      expect(found, `round ${round}`).toEqual(model.durableTree());
    }
  });

  test.each(['torn', 'reordered'] as const)(
    '%s: a power failure leaves one of the states that the reference model allows',
    async (unsynced) => {
      let distinctive = 0;
      for (let round = 0; round < ROUNDS; round++) {
        const { model, found } = await crashAtRandom(round, unsynced);
        expect(model.allows(unsynced, found), `round ${round}`).toBe(true);
        if (round < 3) expect((await crashAtRandom(round, unsynced)).found).toEqual(found);
        const isPlain = [model.tree(), model.durableTree()].some((tree) => isDeepStrictEqual(tree, found));
        if (unsynced === 'torn' ? !isPlain : !model.allows('torn', found)) distinctive++;
      }
      expect(distinctive).toBeGreaterThan(ROUNDS / 5);
    },
  );

  test.each([
    ['both fsyncs', 'sync new; mv new file; sync .', 'new'],
    ['no fsync of the directory', 'sync new; mv new file', 'old'],
    ['no fsync of the file', 'mv new file; sync .', ''],
    ['an fsync of a new file', 'sync new; mv new file; echo >other; sync other', 'old'],
    ['an fsync of a log', 'sync new; mv new file; echo >>log; sync log', 'new'],
    ['O_TRUNC', 'echo x >file; sync file', 'x'],
    ['O_DSYNC', 'dd if=new of=file oflag=dsync', 'new'],
    ['O_DIRECT', 'dd if=new of=file oflag=direct conv=sync', 'old'],
  ])('replacing a file with %s', async (_, script, contents) => {
    await sh(`echo old >file; touch log; sync file log; echo new >new; ${script}`);
    await powerCycle();
    expect(await sh('cat file')).toBe(contents);
  });

  test('a server of any user owns its files, also after their removal is undone', async () => {
    const asUser = 'setpriv --reuid 1234 --regid 99 --clear-groups sh -c';
    await sh(`chmod 777 .; ${asUser} 'umask 027; mkdir d; echo x >d/f; sync d/f; rm -r d'`);
    await powerCycle();
    expect(await sh('stat -c "%u %g %a" d d/f; cat d/f')).toBe('1234 99 750\n1234 99 640\nx');
  });

  test.each([
    ['lost', 0, 'old'],
    ['kept after msync', 1, 'new'],
  ])('a write through a shared mapping is %s', async (_, syncs, contents) => {
    const [mmap, msync, read] = process.arch === 'arm64' ? [222, 227, 63] : [9, 26, 0];
    await sh('printf old >file; sync file; rm -rf /tmp/mapped');
    // Perl cannot assign to an address, but it can have the kernel read into it.
    await launch(`printf new | perl -e 'open F, "+<file"; $page = syscall ${mmap}, 0, 3, 3, 1, fileno F, 0;
      syscall ${read}, 0, $page, 3; syscall ${msync}, $page, 3, 4 if ${syncs}; mkdir "/tmp/mapped"; sleep 600'`);
    await until(() => sh('ls /tmp')).toContain('mapped');
    await disk('losePower');
    await until(() => running('perl')).toBe(0);
    await disk('powerOn');
    expect(await sh('cat file')).toBe(contents);
  });

  test('a crash point kills every process of the server before the call returns', async () => {
    await launch('setsid sh -c "sleep 600 & sleep 600"');
    await until(() => running('sleep')).toBe(2);
    const before = await counters();
    await disk('setCrashPoint', { call: 'fsync', nth: 3 }, { unsynced: 'lost', seed: 0 });
    await launch('for n in 1 2 3 4; do echo $n >>log; sync log; echo $n >>/tmp/returned; done');
    await until(() => running('sleep')).toBe(0);
    expect(await counters()).toEqual({
      ...before,
      calls: (before.calls ?? NaN) + 6,
      crashPoints: before.crashPoints + 1,
      discardedWrites: before.discardedWrites + 1,
    });
    expect(await request('calls', [{ type: 'create', path: '/late' }])).toBe(0);
    await powerCycle();
    expect(await sh('cat log /tmp/returned')).toBe('1\n2\n1\n2');
  });

  test('a power loss cancels a crash point', async () => {
    await disk('setCrashPoint', { call: 'write', nth: 1 }, { unsynced: 'lost', seed: 0 });
    await powerCycle();
    expect(await sh('echo x >file; cat file')).toBe('x');
  });

  test.each(['power loss', 'kill'])(
    'a %s does not wait for a slow fsync, which has no effect',
    async (fault) => {
      const { delayedSyncs } = await counters();
      await sh('echo old >file; sync file; echo new >file');
      await disk('slow', FOREVER_MS);
      await launch(`exec sh -c 'echo $$ >/tmp/pid; exec sync file'`);
      await until(counters).toMatchObject({ delayedSyncs: delayedSyncs + 1 });
      if (fault === 'kill') await sh('kill -9 $(cat /tmp/pid)');
      else await disk('losePower');
      await until(() => running('sync')).toBe(0);
      await powerCycle();
      expect(await sh('cat file')).toBe('old');
    },
  );

  test('a signal that the server handles does not interrupt a slow fsync', async () => {
    await disk('slow', 1_200);
    const script = `$SIG{ALRM} = sub {}; open F, ">file"; alarm 1; print F->sync ? "synced" : $!`;
    expect(await sh(`perl -MIO::Handle -e '${script}'`)).toBe('synced');
  });

  test('a full disk lets files be overwritten but not grow', async () => {
    const { failedCalls } = await counters();
    await sh('echo old >file');
    await disk('fail', 'full');
    expect(await sh('echo new | dd of=file conv=notrunc status=none; stat -f -c %a .; cat file')).toBe(
      '0\nnew',
    );
    expect(await sh('echo more | cat >>file')).toContain('No space left on device');
    expect(await counters()).toMatchObject({ failedCalls: failedCalls + 1 });
  });

  test.each([
    ['restarts', 'true', 'a'],
    ['retries', 'printf c >>file; sync file', 'a0c'],
  ])('a failed fsync loses its writes if the server %s', async (_, script, contents) => {
    await sh('printf a >file; sync file; printf b >>file');
    await disk('fail', 'error');
    expect(await sh('sync file')).toContain('Input/output error');
    await disk('heal');
    await sh(script);
    await disk('powerOn');
    expect(await sh(String.raw`tr '\0' 0 <file`)).toBe(contents);
  });

  test('a lying disk makes neither contents nor names durable', async () => {
    const { ignoredSyncs } = await counters();
    await disk('fail', 'lying');
    expect(await sh('echo x >file; sync file .')).toBe('');
    await powerCycle();
    expect(await sh('ls')).toBe('');
    expect(await counters()).toMatchObject({ ignoredSyncs: ignoredSyncs + 2 });
  });

  test('a power failure undoes fallocate', async () => {
    await sh('printf old >file; sync file');
    // The command ends with an fsync.
    await disk('fail', 'lying');
    const show = String.raw`tr '\0' 0 <file`;
    expect(await sh(`fallocate --punch-hole -l 2 file; fallocate -l 5 file; ${show}`)).toBe('00d00');
    await powerCycle();
    expect(await sh(show)).toBe('old');
  });

  test('the next server sees changes to the backing directory', async () => {
    await sh('echo old >file; echo gone >removed; cat file removed added');
    await disk('flush');
    await sh('cd /data; echo longer >file; rm removed; echo added >added');
    await disk('powerOn');
    expect(await sh('cat file added; ls')).toBe('longer\nadded\nadded\nfile');
  });

  test('the oldest changes become durable when there are too many to keep', async () => {
    await sh('head -c 60M /dev/zero >large; sync large; : >large; seq 2500 | xargs touch');
    expect(await sh('ls | wc -l')).toBe('2501');
    await powerCycle();
    expect(await sh('stat -c %s large; ls | wc -l')).toBe(`0\n${2501 - 2048}`);
  });
});
