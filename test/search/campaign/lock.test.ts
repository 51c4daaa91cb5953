import { spawn } from 'node:child_process';
import { mkdtempSync, readdirSync, readFileSync, rmSync, utimesSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { compiledFile } from '../../../src/base/compiled-file.js';
import { acquireLock, lockHolder, releaseLock, updateLock } from '../../../src/search/campaign/lock.js';

let folder: string;
beforeEach(() => (folder = mkdtempSync(join(tmpdir(), 'splitbrain-running-'))));
afterEach(() => rmSync(folder, { recursive: true }));

const session = { phase: 'seeds', since: new Date().toISOString(), doneBefore: 3, workers: 2 } as const;
const file = (): string => join(folder, 'running.json');

/** Changes fields of `running.json`. */
function change(fields: object): void {
  const note = JSON.parse(readFileSync(file(), 'utf8')) as object;
  writeFileSync(file(), JSON.stringify({ ...note, ...fields }));
}

async function processThatHasEnded(): Promise<number> {
  const child = spawn(process.execPath, ['-e', '']);
  await new Promise((resolve) => child.on('close', resolve));
  return child.pid as number;
}

test('lockHolder returns the lock until it is released', () => {
  expect(lockHolder(folder)).toBeUndefined();
  updateLock(folder, { ...session, seeds: 10 });
  expect(lockHolder(folder)).toMatchObject({ ...session, seeds: 10, pid: process.pid });
  releaseLock(folder);
  expect(lockHolder(folder)).toBeUndefined();
  releaseLock(folder);
});

test('lockHolder returns undefined if the process is dead or on another machine, or running.json is damaged', async () => {
  updateLock(folder, session);
  change({ pid: await processThatHasEnded() });
  expect(lockHolder(folder)).toBeUndefined();
  change({ host: 'another' });
  expect(lockHolder(folder)).toBeUndefined();
  updateLock(folder, session);
  change({ since: 'once' });
  expect(lockHolder(folder)).toBeUndefined();
  writeFileSync(file(), '{');
  expect(lockHolder(folder)).toBeUndefined();
});

test('the lock can be acquired once its holder has died or released it', async () => {
  expect(acquireLock(folder, session)).toBe(true);
  expect(acquireLock(folder, session)).toBe(false);
  change({ pid: await processThatHasEnded() });
  expect(acquireLock(folder, session)).toBe(true);
  releaseLock(folder);
  expect(acquireLock(folder, session)).toBe(true);
  expect(readdirSync(folder)).toEqual(['running.json']);
});

test('a process on another machine holds the lock while it renews its lease', () => {
  expect(acquireLock(folder, session)).toBe(true);
  change({ host: 'another' });
  expect(acquireLock(folder, session)).toBe(false);
  const before = Date.now() / 1_000 - 120;
  utimesSync(file(), before, before);
  expect(acquireLock(folder, session)).toBe(true);
});

test('exactly one of several processes acquires the lock', async () => {
  acquireLock(folder, session);
  change({ pid: await processThatHasEnded() });
  const module = pathToFileURL(
    compiledFile(new URL('../../../src/search/campaign/lock.ts', import.meta.url)),
  ).href;
  const script = `import { acquireLock } from '${module}';
    await new Promise((resolve) => process.stdin.once('data', resolve));
    console.log(acquireLock(${JSON.stringify(folder)}, ${JSON.stringify(session)}));
    await new Promise((resolve) => process.stdin.once('data', resolve));
    process.exit();`;
  const children = Array.from({ length: 6 }, () =>
    spawn(process.execPath, ['--input-type=module', '-e', script], { stdio: ['pipe', 'pipe', 'inherit'] }),
  );
  for (const child of children) child.stdin.write('go\n');
  const output = await Promise.all(
    children.map(
      (child) => new Promise<string>((resolve) => child.stdout.once('data', (text) => resolve(String(text)))),
    ),
  );
  for (const child of children) child.stdin.end('end\n');
  expect(output.map((text) => text.trim()).sort()).toEqual([...Array<string>(5).fill('false'), 'true']);
});
