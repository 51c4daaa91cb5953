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
const at = (name: string): string => join(folder, name);
const planOf = (seed: string): string =>
  JSON.stringify(drawPlan({ ...defaultSettings, faults: [], seed, timeLimitMs: 50 }, builtIn));

beforeAll(() => {
  folder = mkdtempSync(join(tmpdir(), 'splitbrain-plan-at-'));
  writeFileSync(at('plan.json'), planOf('of the run'));
  writeFileSync(at('x.json'), planOf('x'));
  writeFileSync(at('other.json'), '{}');
  writeFileSync(at('history.jsonl'), '');
  symlinkSync(at('x.json'), at('link.json'));
});
afterAll(() => rmSync(folder, { recursive: true }));

test('a file that is named is the one that is taken, not what lies beside it', () => {
  for (const name of ['x.json', 'link.json']) {
    expect(readPlanAt(at(name), undefined, builtIn)).toMatchObject({ plan: { seed: 'x' } });
    expect(readPlanAt(at(name), undefined, builtIn).run).toBeUndefined();
  }
  expect(() => readPlanAt(at('other.json'), undefined, builtIn)).toThrow('not a plan');
});

test("a run's folder and its own files mean the run", () => {
  for (const path of [folder, at('plan.json'), at('history.jsonl')]) {
    expect(readPlanAt(path, undefined, builtIn)).toMatchObject({
      plan: { seed: 'of the run' },
      run: { path: folder },
    });
  }
  expect(() => readPlanAt(at('nothing'), undefined, builtIn)).toThrow('There is no run at');
  expect(() => RunFolder.open(at('x.json'))).toThrow('is neither the folder of a run');
});

test('a regression is the one that a path names, or one of the corpus', () => {
  mkdirSync(at('corpus/lost'), { recursive: true });
  writeFileSync(at('corpus/x.json'), '{}');
  const corpus = new Corpus(at('corpus'));
  expect(corpus.fileNamed(at('x.json'))).toBe(at('x.json'));
  expect([corpus.fileNamed('x'), corpus.fileNamed('x.json')]).toEqual([
    at('corpus/x.json'),
    at('corpus/x.json'),
  ]);
  // There are a folder and a file of these names where the tests run.
  expect(corpus.fileNamed('src')).toBe(at('corpus/src.json'));
  expect(corpus.fileNamed('package.json')).toBe('package.json');
  expect(() => corpus.remove(at('x.json'))).toThrow('Available regressions: x.');
  expect(corpus.files()).toHaveLength(1);
  corpus.remove('x');
  expect(corpus.files()).toEqual([]);
});
