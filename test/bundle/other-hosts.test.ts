import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import { build } from 'esbuild';
import { expect, test } from 'vitest';
import { projectFolder } from '../examples/project-folder.js';

const cwd = projectFolder({
  // States are compared by class, and each `node:vm` context has its own classes.
  'set.test.mjs': `import { checkOperations } from 'splitbrain/porcupine';
const model = {
  name: 'set',
  init: () => new Set(),
  step: (set, { add, has }, output) => (add ? [new Set([...set, add])] : set.has(has) === output ? [set] : []),
};
test.each([true, false])('has %s', (seen) => {
  const operations = [
    { input: { add: 'a' }, output: null, call: 0, return: 1, outcome: 'ok' },
    { input: { has: 'a' }, output: seen, call: 2, return: 3, outcome: 'ok' },
  ];
  expect(checkOperations(model, operations).verdict).toBe(seen);
});`,
  'program.mjs': `import { check } from 'splitbrain/checkers';
import { checkOperations } from 'splitbrain/porcupine';
console.log(check([]).valid, typeof checkOperations);`,
});

const printed = (...words: readonly string[]): string =>
  execFileSync(process.execPath, words, { cwd, encoding: 'utf8' });

test('the package works in a separate VM context, as used by some vitest pools', () => {
  const vitest = join(import.meta.dirname, '..', '..', 'node_modules', 'vitest', 'vitest.mjs');
  expect(printed(vitest, 'run', '--globals', '--pool', 'vmThreads')).toMatch(/Tests +2 passed/);
});

test('a program that uses the checkers can be bundled', async () => {
  const outfile = join(cwd, 'elsewhere', 'program.mjs');
  await build({
    entryPoints: [join(cwd, 'program.mjs')],
    outfile,
    bundle: true,
    platform: 'node',
    format: 'esm',
  });
  expect(printed(outfile)).toBe('unknown function\n');
});
