import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { afterAll, beforeAll, expect, it, test } from 'vitest';
import { isolatedSeedProgram } from '../../src/cli/workers.js';
import { defaultSettings } from '../../src/run/settings.js';
import { runIsolated } from '../../src/search/campaign/worker-pool.js';

let folder: string;
let worker: string;
beforeAll(() => {
  folder = mkdtempSync(join(tmpdir(), 'splitbrain-alone-'));
  const file = join(folder, 'worker.mjs');
  worker = pathToFileURL(file).href;
  writeFileSync(
    file,
    `import { existsSync, writeFileSync } from 'node:fs';
     const mark = ${JSON.stringify(join(folder, 'ended'))};
     const end = (signal) => { process.kill(process.pid, signal); return new Promise(() => {}); };
     export const runSeed = async ({ number, settings: { seed } }) => {
       if (seed === 'sound') return { number, valid: true };
       if (seed !== 'once') return end(seed);
       if (existsSync(mark)) return { number, valid: true };
       writeFileSync(mark, '');
       return end('SIGKILL');
     };`,
  );
});
afterAll(() => rmSync(folder, { recursive: true }));

const isolated = (seed: string) => ({
  task: { number: 3, cell: 'one', settings: { ...defaultSettings, faults: [], seed } },
  folder,
  pool: { workers: 1, timeoutMs: 30_000, memoryMb: 200, worker },
});

test.each(['SIGSEGV', 'SIGKILL', 'SIGABRT'])(
  'a seed that always kills its process with %s is reported as a crash',
  async (signal) => {
    expect(await runIsolated(isolatedSeedProgram, isolated(signal))).toMatchObject({
      number: 3,
      valid: false,
      crash: `This seed crashes the process that runs it: 2 separate processes exited with ${signal}.`,
    });
  },
);

test('a seed whose process was killed once, perhaps from outside, is not blamed', async () => {
  expect(await runIsolated(isolatedSeedProgram, isolated('once'))).toEqual({ number: 3, valid: true });
});

it('stops when the campaign is interrupted', async () => {
  const ctrlC = new AbortController();
  setTimeout(() => ctrlC.abort(), 1_500);
  const began = performance.now();
  await runIsolated(
    isolatedSeedProgram,
    { ...isolated('SIGCONT'), pool: { ...isolated('').pool, timeoutMs: 100_000 } },
    ctrlC.signal,
  );
  expect(performance.now() - began).toBeLessThan(30_000);
});
