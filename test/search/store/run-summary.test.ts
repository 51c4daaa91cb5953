import { cpSync, mkdtempSync, readFileSync, rmSync, statSync, utimesSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, beforeEach, describe, expect, it } from 'vitest';
import { builtIn } from '../../../src/cli/builtins.js';
import { StoreIndex } from '../../../src/search/store/store-index.js';
import { type SampleStore, sampleStore } from '../../reports/serve/sample-store.js';

describe('the file summary.json', () => {
  let root: string;
  let original: SampleStore;
  let store: string;
  let copies = 0;

  beforeAll(async () => {
    root = mkdtempSync(join(tmpdir(), 'splitbrain-summary-'));
    original = await sampleStore(join(root, 'store'));
  });
  beforeEach(() => {
    store = join(root, `copy-${copies++}`);
    cpSync(original.path, store, { recursive: true, preserveTimestamps: true });
  });
  afterAll(() => rmSync(root, { recursive: true }));

  const file = (name: string): string => join(store, original.broken, name);
  const listed = () => new StoreIndex(store, builtIn).list().runs;

  it('is written at the end of a run, with everything that listings show', () => {
    expect(JSON.parse(readFileSync(file('summary.json'), 'utf8'))).toMatchObject({
      version: 1,
      target: 'leaderless',
      workload: 'session',
      seed: 'broken',
      nodes: 5,
      options: { w: 4 },
      bugs: ['local-counter'],
      cluster: 'simulation',
      verdict: { valid: false, broken: expect.arrayContaining(['read-your-writes-violation']) as unknown },
    });
  });

  it('is not needed: without it the same is read from the plan, the environment and the verdict', () => {
    const quick = listed();
    for (const path of [original.kept, original.broken]) rmSync(join(store, path, 'summary.json'));
    expect(listed()).toEqual(quick);
    expect(quick).toHaveLength(2);
  });

  it('is read instead of the files that it is derived from', () => {
    for (const name of ['plan.json', 'environment.json', 'verdict.json']) {
      writeFileSync(file(name), '');
      utimesSync(file(name), new Date(0), new Date(0));
    }
    expect(listed().find(({ path }) => path === original.broken)?.verdict?.valid).toBe(false);
  });

  it('is ignored when the verdict is newer', () => {
    const changed = readFileSync(file('verdict.json'), 'utf8').replace('"valid": false', '"valid": true ');
    writeFileSync(file('verdict.json'), changed);
    const later = new Date(statSync(file('summary.json')).mtimeMs + 60_000);
    utimesSync(file('verdict.json'), later, later);
    expect(listed().find(({ path }) => path === original.broken)?.verdict?.valid).toBe(true);
  });

  it.each(['', '{', 'null', '[]', '{"version":1}', '"x"', '{"version":2,"verdict":{"valid":true}}'])(
    'is ignored when it is damaged: %j',
    (text) => {
      const before = listed();
      writeFileSync(file('summary.json'), text);
      expect(listed()).toEqual(before);
    },
  );
});
