import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import { expect, test } from 'vitest';

/** Returns the output of a module that imports the package by name, as a user's project does. */
const printed = (code: string): unknown =>
  JSON.parse(
    execFileSync(process.execPath, ['--input-type=module', '-e', code], {
      cwd: join(import.meta.dirname, '..', '..'),
      encoding: 'utf8',
    }),
  );

test.each([
  ['splitbrain', './dist/src/index.js'],
  ['splitbrain/checkers', './dist/src/checkers.js'],
  ['splitbrain/porcupine', './dist/src/porcupine.js'],
])('%s exports what %s exports', (...modules) => {
  const [bundled, compiled] = modules.map((name) =>
    printed(
      `console.log(JSON.stringify(Object.entries(await import('${name}')).map(([key, value]) => [key, typeof value])))`,
    ),
  );
  expect(compiled).not.toEqual([]);
  expect(bundled).toEqual(compiled);
});

test('entry points share their modules', () => {
  const code = `
    const [one, other] = [await import('splitbrain/runner'), await import('splitbrain/checkers')];
    console.log(JSON.stringify(Object.keys(other).filter((key) => key in one).map((key) => one[key] === other[key])));`;
  expect(new Set(printed(code) as boolean[])).toEqual(new Set([true]));
});
