import { cpSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { stream } from '../../src/base/random.js';
import { Commands, type Outcome } from './commands.js';
import { damage, Draw } from './damage.js';
import { makeSamples, type Sample } from './samples.js';

/** How long to fuzz. Nightly runs use a larger budget. */
const BUDGET_MS = Number(process.env['SPLITBRAIN_FUZZ_MS'] ?? 4_000);
/** The first case to run. To reproduce a failure, use the number that it reports. */
const FIRST = Number(process.env['SPLITBRAIN_FUZZ_CASE'] ?? 0);
/** No command takes this long on such small files, even on a busy machine. */
const DEADLINE_MS = 120_000;
/** Number of failures after which fuzzing stops. */
const MAX_FAILURES = Number(process.env['SPLITBRAIN_FUZZ_FAILURES'] ?? 1);

let cwd: string;
let commands: Commands;
let samples: readonly Sample[];
beforeAll(async () => {
  cwd = mkdtempSync(join(tmpdir(), 'splitbrain-fuzz-'));
  commands = new Commands(cwd, DEADLINE_MS);
  samples = await makeSamples(cwd, commands);
});
afterAll(async () => {
  await commands.close();
  rmSync(cwd, { recursive: true, force: true });
});

/** Damages one file of one sample, and runs one of the commands that read it. */
async function runCase(
  number: number,
): Promise<{ what: string; outcome: Outcome; codes: readonly number[] }> {
  const random = new Draw(stream('damaged files', String(number)));
  const { folder, files, commands: able, codes = [0, 1, 2, 254] } = random.of(samples);
  const [it, out] = [join(cwd, 'it'), join(cwd, 'out')];
  for (const path of [it, out]) rmSync(path, { recursive: true, force: true });
  cpSync(folder, it, { recursive: true });
  const file = random.of(files);
  const { how, bytes } = damage(readFileSync(join(it, file)), random);
  writeFileSync(join(it, file), bytes);
  const words = random.of(able).map((word) => word.replace('FILE', file));
  return { what: `${file}: ${how}; ${words.join(' ')}`, outcome: await commands.run(words), codes };
}

/** A value nested deeply enough to overflow a recursive traversal. */
const deep = '['.repeat(20_000) + ']'.repeat(20_000);

/** Corruption caused by a kill, a full disk, another version or an editor. */
const leftOvers: Readonly<Record<string, (text: string) => string>> = {
  empty: () => '',
  'cut off': (text) => text.slice(0, text.length / 2),
  'another type': () => '[7]\n',
  deep: () => `${deep}\n`,
  'another version': (text) => text.replace('"version": 1', '"version": 99'),
};

test.each([
  { file: 'plan.json', ways: ['empty', 'cut off', 'another type', 'deep', 'another version'], codes: [254] },
  { file: 'history.jsonl', ways: ['another type', 'deep'], codes: [254] },
  { file: 'history.jsonl', ways: ['empty', 'cut off'], codes: [0, 1, 2] },
  { file: 'ground-truth.jsonl', ways: ['empty', 'cut off', 'another type', 'deep'], codes: [0, 1, 2] },
  { file: 'environment.json', ways: ['empty', 'cut off', 'another type', 'deep'], codes: [0, 1, 2] },
  { file: 'verdict.json', ways: ['empty', 'cut off', 'another type', 'deep'], codes: [0, 1, 2] },
])(
  'a run whose $file is $ways is checked and reported, or rejected: $codes',
  async ({ file, ways, codes }) => {
    const { folder } = samples[0] as Sample;
    const it = join(cwd, 'it');
    for (const way of ways) {
      for (const command of ['check', 'report']) {
        rmSync(it, { recursive: true, force: true });
        cpSync(folder, it, { recursive: true });
        const damaged = join(it, file);
        writeFileSync(damaged, leftOvers[way]?.(readFileSync(damaged, 'utf8')) ?? '');
        const { code, printed } = await commands.run([command, 'it']);
        expect(codes, `${command}, ${way}: ${printed}`).toContain(code);
        expect(printed, way).not.toMatch(/^\s+at /m);
      }
    }
  },
);

test(
  'no damaged file makes a command crash, hang or print a stack trace',
  async () => {
    const failures: string[] = [];
    const began = performance.now();
    let number = FIRST;
    for (; performance.now() - began < BUDGET_MS && failures.length < MAX_FAILURES; number++) {
      const { what, outcome, codes } = await runCase(number);
      const { code, printed } = outcome;
      const isFine = codes.includes(code as number) && !/^\s+at .*:\d+:\d+\)?$/m.test(printed);
      if (!isFine) failures.push(`SPLITBRAIN_FUZZ_CASE=${number} ${what}\n${code} ${printed.slice(-900)}`);
    }
    expect(failures.join('\n\n'), `of cases ${FIRST} to ${number}`).toBe('');
    expect(number).toBeGreaterThan(FIRST);
  },
  BUDGET_MS + 120_000,
);
