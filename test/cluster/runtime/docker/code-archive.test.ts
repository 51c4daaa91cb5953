import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { dist, serverFile } from '../../../../src/base/compiled-file.js';
import { packCode } from '../../../../src/cluster/runtime/docker/code-archive.js';

let dir: string;
beforeEach(() => (dir = mkdtempSync(join(tmpdir(), 'splitbrain-code-'))));
afterEach(() => rmSync(dir, { recursive: true }));

function write(files: Record<string, string>): void {
  for (const [name, content] of Object.entries(files)) {
    mkdirSync(dirname(join(dir, name)), { recursive: true });
    writeFileSync(join(dir, name), content);
  }
}

test('packCode packs a module and its relative imports, and nothing else', () => {
  write({
    'package.json': '{ "name": "x", "type": "module", "scripts": {} }',
    'a/main.js': `import fs from 'node:fs';\nimport {\n  b,\n} from './b.js';\nexport * from "../c/c.mjs";\n// import x from './commented.js'\nawait import('./d.js');\n`,
    'a/b.js': `import './main.js';\nexport const b = "from './text.js'";\n`,
    'a/d.js': '',
    'a/unused.js': '',
    'a/commented.js': '',
    'a/text.js': '',
    'c/c.mjs': `/** As in \`import x from 'package'\`. */\n`,
  });
  const { files, pathOf } = packCode([join(dir, 'a', 'main.js')], '/code');
  expect(Object.keys(files).sort()).toEqual([
    '/code/a/b.js',
    '/code/a/d.js',
    '/code/a/main.js',
    '/code/c/c.mjs',
    '/code/package.json',
  ]);
  expect(JSON.parse(files['/code/package.json'] as string)).toEqual({ type: 'module' });
  expect(files['/code/a/b.js']).toContain('./text.js');
  expect(pathOf(join(dir, 'a', 'main.js'))).toBe('/code/a/main.js');
});

test('packCode preserves the module type of the nearest package.json, even from a parent directory', () => {
  write({
    'package.json': '{ "type": "module" }',
    'src/one/main.js': `import '../two/old.js';`,
    'src/two/package.json': '{}',
    'src/two/old.js': '',
  });
  const { files } = packCode([join(dir, 'src', 'one', 'main.js')], '/code');
  expect(files['/code/package.json']).toBe('{"type":"module"}');
  expect(files['/code/two/package.json']).toBe('{"type":"commonjs"}');
});

test('packCode rejects a module that imports a package', () => {
  write({ 'main.js': `import { chunk } from 'lodash';` });
  expect(() => packCode([join(dir, 'main.js')], '/code')).toThrow(
    /main\.js imports "lodash", but in a container .* Bundle it into one file/,
  );
});

test('the replica server and the built-in replicas import no packages', () => {
  const replica = join(dist, 'targets', 'reference', 'leaderless', 'replica.js');
  const { files, pathOf } = packCode([serverFile(), replica], '/code');
  expect(pathOf(replica)).toBe('/code/targets/reference/leaderless/replica.js');
  expect(Object.keys(files)).toContain('/code/src/cluster/replica/real-host.js');
  const allowed =
    /^\/code\/(src\/(api|base|history|cluster\/replica)|targets\/reference)\/|src\/replica\.js$|package\.json$/;
  expect(Object.keys(files).filter((file) => !allowed.test(file))).toEqual([]);
});
