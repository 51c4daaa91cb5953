import { writeFileSync } from 'node:fs';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { expect, onTestFinished, test } from 'vitest';
import type * as Porcupine from '../src/index.js';
import type { CounterInput, Keyed, TimedOperation } from '../src/index.js';

// Threads run compiled files.
const compiled = new URL('../dist/index.js', import.meta.url);
const { checkInParallel, checkOperations, counter, keyed } = (await import(
  compiled.href
)) as typeof Porcupine;

/** Returns the URL of a module with a model that is partitioned by key. */
async function moduleOf(text: string): Promise<URL> {
  const folder = await mkdtemp(join(tmpdir(), 'splitbrain-model-'));
  onTestFinished(() => rm(folder, { recursive: true }));
  const file = join(folder, 'model.mjs');
  writeFileSync(file, text);
  return pathToFileURL(file);
}

const counters = `import { counter, keyed } from '${compiled.href}';\nexport const counters = keyed(counter);\n`;

type Operation = TimedOperation<Keyed<CounterInput>, number | null>;

const add = (key: string, amount: number, call: number, end: number): Operation => ({
  input: { key, input: { f: 'add', amount } },
  output: null,
  call,
  return: end,
  outcome: 'ok',
});

const read = (key: string, sum: number, call: number, end: number): Operation => ({
  input: { key, input: { f: 'read' } },
  output: sum,
  call,
  return: end,
  outcome: 'ok',
});

const history = Array.from({ length: 12 }, (_, index) => `key ${index}`).flatMap((key, index) => [
  add(key, 1, 0, 10),
  add(key, 2, 0, 12),
  read(key, index === 7 ? 4 : 3, 13, 14),
]);

test('returns the same results as a single thread, in the same order', async () => {
  const module = await moduleOf(counters);
  const result = await checkInParallel({ module, name: 'counters' }, history, { workers: 3 });
  expect(result).toEqual(checkOperations(keyed(counter), history));
  expect(result.verdict).toBe(false);
  const wrong = result.partitions.find(({ verdict }) => verdict === false);
  expect(wrong?.partition).toBe('key 7');
  expect(wrong?.stuckAt).toBe(history[7 * 3 + 2]);
});

test('an impossible output found in a worker identifies its operation', async () => {
  const module = await moduleOf(counters);
  // There are too many operations for a first search without threads.
  const long = Array.from({ length: 202 }, (_, key) =>
    Array.from({ length: 100 }, (_, index) => add(`key ${key}`, 1, index, index + 1)),
  ).flat();
  // Concurrent adds have enough possible sums that the search looks for an impossible output before it finishes.
  const adds = Array.from({ length: 20 }, (_, index) => add('hard', 3 ** index, 0, 10));
  const wrong = read('hard', -1, 0, 10);
  const { partitions } = await checkInParallel({ module, name: 'counters' }, [...long, ...adds, wrong], {
    workers: 1,
  });
  const found = partitions.filter(({ verdict }) => verdict === false);
  expect(found).toMatchObject([{ method: 'impossible-output', partition: 'hard' }]);
  expect(found[0]?.conflict).toEqual([wrong]);
  expect(found[0]?.stuckAt).toEqual(wrong);
});

test('starts no thread if a specialized procedure decides', async () => {
  const write: TimedOperation<unknown, null> = {
    input: { f: 'write', value: 1 },
    output: null,
    call: 0,
    return: 1,
    outcome: 'ok',
  };
  const { partitions } = await checkInParallel({ name: 'register', arguments: [0] }, [write], { workers: 0 });
  expect(partitions).toMatchObject([{ method: 'sequential', verdict: true }]);
});

test('respects its time limit in every thread', async () => {
  const module = await moduleOf(counters);
  const hard = ['a', 'b', 'c'].flatMap((key) => [
    ...Array.from({ length: 24 }, (_, index) => add(key, 3 ** index, 0, 10)),
    read(key, 2, 0, 10),
  ]);
  const startedAt = performance.now();
  const { verdict } = await checkInParallel({ module, name: 'counters' }, hard, {
    workers: 3,
    timeoutMs: 300,
  });
  expect(verdict).toBe('unknown');
  expect(performance.now() - startedAt).toBeLessThan(50_000);
});

test('stops when its signal is aborted', async () => {
  const module = await moduleOf(counters);
  const hard = [
    ...Array.from({ length: 24 }, (_, index) => add('a', 3 ** index, 0, 10)),
    read('a', 2, 0, 10),
  ];
  const signal = AbortSignal.timeout(200);
  await expect(checkInParallel({ module, name: 'counters' }, hard, { signal })).rejects.toThrow('timeout');
});

test('lists the exports of the module if the model is missing', async () => {
  await expect(checkInParallel({ name: 'registre' }, [])).rejects.toThrow(/no model "registre".*register/);
});

test('propagates errors of the model', async () => {
  const module = await moduleOf(
    `export const broken = { name: 'broken', init: () => 0, step() { throw new Error('out of order'); } };\n`,
  );
  const operation = { input: 1, output: 1, call: 0, return: 1, outcome: 'ok' as const };
  await expect(checkInParallel({ module, name: 'broken' }, [operation])).rejects.toThrow('out of order');
});
