import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { expect, test } from 'vitest';
import { compiledFile, dist, serverFile } from '../../src/base/compiled-file.js';
import { leaderless } from '../../targets/reference/leaderless/target.js';

const root = join(import.meta.dirname, '..', '..');

test('compiledFile returns the compiled file of a source', () => {
  expect(dist).toBe(join(root, 'dist'));
  expect(compiledFile(leaderless.module as URL)).toBe(
    join(root, 'dist', 'targets', 'reference', 'leaderless', 'replica.js'),
  );
  const source = pathToFileURL(join(root, 'targets', 'reference', 'leaderless', 'replica.ts'));
  expect(compiledFile(source)).toBe(join(root, 'dist', 'targets', 'reference', 'leaderless', 'replica.js'));
  expect(serverFile()).toBe(join(root, 'dist', 'src', 'cluster', 'replica', 'serve.js'));
  expect(existsSync(serverFile())).toBe(true);
});

test('compiledFile returns a JavaScript file unchanged', () => {
  const file = join(root, 'bin', 'splitbrain.js');
  expect(compiledFile(pathToFileURL(file))).toBe(file);
});

test('compiledFile throws for a missing file, and explains how to build it', () => {
  const missing = pathToFileURL(join(root, 'targets', 'nowhere', 'replica.ts'));
  expect(() => compiledFile(missing)).toThrow(
    /File not found: .*dist.*replica\.js\. Build it first: npm run build\./,
  );
  expect(() => compiledFile(pathToFileURL('/somewhere/replica.js'))).toThrow(
    /^File not found: .*replica\.js\.$/,
  );
  expect(() => compiledFile(pathToFileURL('/somewhere/replica.ts'))).toThrow(/is TypeScript.*Compile it/);
});
