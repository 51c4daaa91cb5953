import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { settingBytes, SkewedClock } from '../../../../../src/cluster/runtime/docker/agent/clock.js';

const dir = mkdtempSync(join(tmpdir(), 'splitbrain-clock-'));
afterAll(() => rmSync(dir, { recursive: true }));

/** Decodes 64-bit integers. */
const numbersIn = (bytes: Buffer): number[] =>
  Array.from({ length: bytes.length / 8 }, (_, index) => Number(bytes.readBigInt64LE(8 * index)));

test('a setting is encoded in nanoseconds and parts per million', () => {
  expect(numbersIn(settingBytes({ offsetMs: -1.5, driftPpm: 200_000 }, 7n))).toEqual([
    -1_500_000, 7, 200_000,
  ]);
});

test('a new setting does not overwrite the active one', () => {
  const file = join(dir, 'clock');
  const clock = new SkewedClock(file);
  expect(numbersIn(readFileSync(file))).toEqual([0, 0, 0, 0, 0, 0, 0]);
  clock.set({ offsetMs: 1, driftPpm: 0 });
  const [current, ...settings] = numbersIn(readFileSync(file));
  expect([current, settings[0], settings[3]]).toEqual([1, 0, 1_000_000]);
  clock.set({ offsetMs: 2, driftPpm: 0 });
  const [next, ...later] = numbersIn(readFileSync(file));
  expect([next, later[0], later[3]]).toEqual([0, 2_000_000, 1_000_000]);
});
