import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';

const root = join(import.meta.dirname, '..');
const read = (path: string): string => readFileSync(join(root, path), 'utf8');
const page = read('docs/api.md');

const { exports } = JSON.parse(read('package.json')) as { exports: Record<string, { types?: string }> };
/** The source file of each entry point. porcupine-ts has its own reference. */
const entryPoints = Object.entries(exports).flatMap(([subpath, { types }]) =>
  types && subpath !== './porcupine'
    ? [{ name: `splitbrain${subpath.slice(1)}`, file: types.replace('./dist/', '').replace('.d.ts', '.ts') }]
    : [],
);

test('every export has a docstring, and docs/api.md is up to date (node scripts/api-reference.js)', () => {
  const script = join(root, 'scripts/api-reference.js');
  expect(page).toBe(execFileSync(process.execPath, [script, '--print'], { encoding: 'utf8' }));
});

// The script finds exports by their syntax, so check that it has not missed any.
test.each(entryPoints)(
  'docs/api.md lists every export of $name',
  { timeout: 60_000 },
  async ({ name, file }) => {
    const section = page.split('\n## ').find((text) => text.startsWith(`\`${name}\``));
    const values = Object.keys((await import(join(root, file))) as object);
    expect(section).toBeDefined();
    expect(values.filter((value) => !section?.includes(`\`${value}\``))).toEqual([]);
    expect(read(file)).not.toMatch(/^export (type )?(\*|default|enum|namespace|\{[^}]*\};)/m);
  },
);
