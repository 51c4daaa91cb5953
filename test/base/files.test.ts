import { mkdirSync, mkdtempSync, realpathSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { resolveInside } from '../../src/base/files.js';

describe('resolveInside', () => {
  let root: string;
  let directory: string;
  beforeAll(() => {
    root = realpathSync(mkdtempSync(join(tmpdir(), 'splitbrain-path-')));
    directory = join(root, 'store');
    mkdirSync(join(directory, 'a'), { recursive: true });
    mkdirSync(join(root, 'store-of-another'));
    writeFileSync(join(root, 'secret'), 'secret');
    writeFileSync(join(root, 'store-of-another', 'secret'), 'secret');
    writeFileSync(join(directory, 'a', 'file'), 'file');
    writeFileSync(join(directory, 'a', 'c:\\odd...'), 'odd');
    symlinkSync('a', join(directory, 'inside'));
    symlinkSync('..', join(directory, 'up'));
    symlinkSync(join(root, 'secret'), join(directory, 'out'));
    symlinkSync('../store-of-another', join(directory, 'sibling'));
    symlinkSync('gone', join(directory, 'dangling'));
    symlinkSync('loop', join(directory, 'loop'));
  });
  afterAll(() => rmSync(root, { recursive: true }));

  it('returns the real path, and follows links that stay inside the directory', () => {
    expect(resolveInside(directory, '')).toBe(directory);
    expect(resolveInside(directory, 'a/file')).toBe(join(directory, 'a', 'file'));
    expect(resolveInside(directory, 'a/c:\\odd...')).toBe(join(directory, 'a', 'c:\\odd...'));
    expect(resolveInside(directory, 'inside/file')).toBe(join(directory, 'a', 'file'));
  });

  it.each([
    '..',
    '../secret',
    'a/../../secret',
    'a/..',
    '.',
    './a',
    'a//file',
    '/etc/passwd',
    'a/file/',
    'a\\..\\..\\secret',
    '..\\secret',
    'C:\\Windows',
    'c:file',
    'a/file::$DATA',
    'a/file\u0000.html',
    'a/file\n',
    'a/file.',
    'a/file ',
    'up',
    'up/secret',
    'out',
    'sibling/secret',
    'dangling',
    'loop',
    'a/none',
    'a/file/more',
  ])('returns undefined for %j', (path) => {
    expect(resolveInside(directory, path)).toBeUndefined();
  });
});
