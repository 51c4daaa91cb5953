import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { builtIn } from '../../src/cli/builtins.js';
import { drawPlan } from '../../src/run/draw-plan.js';
import { readPlanAt, RunFolder } from '../../src/run/run-folder.js';
import { defaultSettings } from '../../src/run/settings.js';
import { Corpus } from '../../src/search/campaign/regression.js';

let folder: string;
const pathOf = (name: string): string => join(folder, name);
const planOf = (seed: string): string =>
  JSON.stringify(drawPlan({ ...defaultSettings, faults: [], seed, timeLimitMs: 50 }, builtIn));

beforeAll(() => {
  folder = mkdtempSync(join(tmpdir(), 'splitbrain-plan-at-'));
  writeFileSync(pathOf('plan.json'), planOf('of the run'));
  writeFileSync(pathOf('x.json'), planOf('x'));
  writeFileSync(pathOf('other.json'), '{}');
  writeFileSync(pathOf('history.jsonl'), '');
  symlinkSync(pathOf('x.json'), pathOf('link.json'));
});
afterAll(() => rmSync(folder, { recursive: true }));

test('a named file is read, and not the plan.json next to it', () => {
  for (const name of ['x.json', 'link.json']) {
    expect(readPlanAt(pathOf(name), undefined, builtIn)).toMatchObject({ plan: { seed: 'x' } });
    expect(readPlanAt(pathOf(name), undefined, builtIn).run).toBeUndefined();
  }
  expect(() => readPlanAt(pathOf('other.json'), undefined, builtIn)).toThrow('Invalid plan');
});

test('a run directory and each of its files refer to the run', () => {
  for (const path of [folder, pathOf('plan.json'), pathOf('history.jsonl')]) {
    expect(readPlanAt(path, undefined, builtIn)).toMatchObject({
      plan: { seed: 'of the run' },
      run: { path: folder },
    });
  }
  expect(() => readPlanAt(pathOf('nothing'), undefined, builtIn)).toThrow('No run found at');
  expect(() => RunFolder.open(pathOf('x.json'))).toThrow('is neither a run directory');
});

test('a regression is found by its path or by its name in the corpus', () => {
  mkdirSync(pathOf('corpus/lost'), { recursive: true });
  writeFileSync(pathOf('corpus/x.json'), '{}');
  const corpus = new Corpus(pathOf('corpus'));
  expect(corpus.fileNamed(pathOf('x.json'))).toBe(pathOf('x.json'));
  expect([corpus.fileNamed('x'), corpus.fileNamed('x.json')]).toEqual([
    pathOf('corpus/x.json'),
    pathOf('corpus/x.json'),
  ]);
  // A directory and a file with these names exist in the working directory of the tests.
  expect(corpus.fileNamed('src')).toBe(pathOf('corpus/src.json'));
  expect(corpus.fileNamed('package.json')).toBe('package.json');
  expect(() => corpus.remove(pathOf('x.json'))).toThrow('Available regressions: x.');
  expect(corpus.files()).toHaveLength(1);
  corpus.remove('x');
  expect(corpus.files()).toEqual([]);
});
