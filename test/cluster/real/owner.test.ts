import { existsSync, rmSync, utimesSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { execa } from 'execa';
import { afterEach, expect, test } from 'vitest';
import { ownerState, parseOwner, thisOwner, withFileLock } from '../../../src/cluster/real/owner.js';

const me = thisOwner();

test('this process is alive, and its identity survives a round trip through JSON', () => {
  expect(ownerState(me)).toBe('alive');
  expect(parseOwner(JSON.stringify(me))).toEqual(me);
});

test.each([
  undefined,
  '',
  'null',
  '[]',
  '7',
  '{"pid":1}',
  '{"host":1,"boot":"","pidSpace":"","pid":1,"started":""}',
])('parseOwner returns undefined for %j', (label) => expect(parseOwner(label)).toBeUndefined());

test('a process that has exited is dead', async () => {
  const process = execa('node', ['--version']);
  await process;
  expect(ownerState({ ...me, pid: process.pid as number })).toBe('dead');
});

test("a process from before the machine's last boot is dead", () => {
  expect(ownerState({ ...me, boot: 'another' })).toBe('dead');
});

test.runIf(process.platform === 'linux')('a process whose ID has been reused is dead', () => {
  expect(me.boot).not.toBe('');
  expect(Number(me.started)).toBeGreaterThan(0);
  expect(ownerState({ ...me, started: '1' })).toBe('dead');
});

test('the state of a process on another machine or in another container is unknown', () => {
  expect(ownerState({ ...me, host: 'another' })).toBe('unknown');
  expect(ownerState({ ...me, pidSpace: 'pid:[1]' })).toBe('unknown');
});

const name = `splitbrain-test-lock-${process.pid}`;
const file = join(tmpdir(), `${name}.lock`);
afterEach(() => rmSync(file, { force: true }));

test('withFileLock runs one action at a time', async () => {
  let inside = 0;
  let maxInside = 0;
  const action = async (): Promise<void> => {
    maxInside = Math.max(maxInside, ++inside);
    await sleep(20);
    inside--;
  };
  await Promise.all([1, 2, 3].map(() => withFileLock(name, undefined, action)));
  expect(maxInside).toBe(1);
  expect(existsSync(file)).toBe(false);
});

test('withFileLock releases the lock if the action fails', async () => {
  const failing = withFileLock(name, undefined, () => Promise.reject(new Error('failed')));
  await expect(failing).rejects.toThrow('failed');
  expect(await withFileLock(name, undefined, () => Promise.resolve(7))).toBe(7);
});

test('withFileLock breaks a lock whose owner has died or never finished writing it', async () => {
  writeFileSync(file, JSON.stringify({ ...thisOwner(), boot: 'another' }));
  expect(await withFileLock(name, undefined, () => Promise.resolve(1))).toBe(1);
  writeFileSync(file, '');
  const longAgo = Date.now() / 1000 - 60;
  utimesSync(file, longAgo, longAgo);
  expect(await withFileLock(name, undefined, () => Promise.resolve(2))).toBe(2);
});

test('withFileLock stops waiting if its signal is aborted', async () => {
  writeFileSync(file, JSON.stringify(thisOwner()));
  const signal = AbortSignal.timeout(150);
  const waiting = withFileLock(name, signal, () => Promise.resolve(1));
  await expect(Promise.all([waiting, sleep(400)])).rejects.toThrow(/timeout|aborted/);
  expect(existsSync(file)).toBe(true);
});
