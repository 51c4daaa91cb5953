import { execFileSync } from 'node:child_process';
import {
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { compiledFile } from '../../src/cluster/compiled-file.js';

const module = pathToFileURL(compiledFile(new URL('../../src/bundle/cached-script.ts', import.meta.url)));
let folder: string;

beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'splitbrain-cache-'));
  const unused = Array.from({ length: 1000 }, (_, at) => `sum += Math.max(sum, ${at});`).join('\n');
  writeFileSync(join(folder, 'script.js'), `function later(sum) { ${unused} return sum; } 6 * 7`);
});
afterEach(() => rmSync(folder, { recursive: true }));

/** Runs the script in a new process; returns its result, and what became of the cache. */
function start(keeps: boolean, ...options: readonly string[]): string {
  const code = `
    const script = (await import('${module.href}')).cachedScript(${JSON.stringify(join(folder, 'script.js'))}, ${keeps});
    const cache = { true: 'refused', false: 'used', undefined: 'none' }[script.cachedDataRejected];
    console.log(\`\${script.runInThisContext()} \${cache}\`);`;
  const words = [...options, '--input-type=module', '-e', code];
  return execFileSync(process.execPath, words, { cwd: folder, encoding: 'utf8' }).trim();
}

const caches = (): string[] =>
  readdirSync(folder).flatMap((name) => (name === 'script.js' ? [] : join(folder, name)));

test('later starts use the cache of the first one, which has functions that were never called', () => {
  expect([start(true), start(true), start(false)]).toEqual(['42 none', '42 used', '42 used']);
  expect(caches().map((file) => statSync(file).size > 10_000)).toEqual([true]);
});

test('no cache is written unless it is to be kept', () => {
  expect(start(false)).toBe('42 none');
  expect(caches()).toEqual([]);
});

test('other options of V8 have a cache of their own', () => {
  expect([start(true), start(true, '--no-opt'), start(true, '--no-opt'), start(true)]).toEqual([
    '42 none',
    '42 none',
    '42 used',
    '42 used',
  ]);
});

test.each([
  ['cut off', (bytes: Buffer) => bytes.subarray(0, 1000)],
  ['empty', () => Buffer.alloc(0)],
  ['damaged in the middle', (bytes: Buffer) => bytes.fill(0, 5000, 9000)],
])('a cache that is %s is replaced', (_, damage) => {
  start(true);
  for (const file of caches()) writeFileSync(file, damage(readFileSync(file)));
  expect([start(false), start(true), start(true)]).toEqual(['42 none', '42 none', '42 used']);
});

test('the cache of another folder, which stack traces would name, is replaced', () => {
  start(true);
  renameSync(folder, (folder = `${folder}-moved`));
  expect([start(true), start(true)]).toEqual(['42 none', '42 used']);
});

test('the script runs, and nothing is left, if the cache cannot be written', () => {
  start(true);
  const [cache = ''] = caches();
  rmSync(cache);
  mkdirSync(cache);
  expect(start(true)).toBe('42 none');
  expect(caches()).toEqual([cache]);
});
