import { mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { createUniqueFolder } from '../../src/run/store-paths.js';

test('createUniqueFolder never reuses an existing path', () => {
  const root = mkdtempSync(join(tmpdir(), 'splitbrain-folders-'));
  const base = join(root, 'deep', 'run');
  expect([createUniqueFolder(base), createUniqueFolder(base), createUniqueFolder(base)]).toEqual([
    base,
    `${base}-2`,
    `${base}-3`,
  ]);
  expect(readdirSync(join(root, 'deep'))).toHaveLength(3);
  rmSync(root, { recursive: true });
});

test('a working directory that has been removed is an error, not an endless loop', () => {
  const before = process.cwd();
  const gone = mkdtempSync(join(tmpdir(), 'splitbrain-gone-'));
  process.chdir(gone);
  rmSync(gone, { recursive: true });
  try {
    expect(() => createUniqueFolder('store/run')).toThrow(/has been removed/);
  } finally {
    process.chdir(before);
  }
});
