import { expect, test } from 'vitest';
import { projectFolder } from '../examples/project-folder.js';
import { splitbrain } from './splitbrain.js';

const event = (index: number, process: number, type: string, f: string, value: unknown): string =>
  JSON.stringify({ index, process, type, f, value, time: index * 1e6 });
const history = [
  event(0, 1, 'invoke', 'greet', 'Ann'),
  event(1, 1, 'ok', 'greet', 'Hello Ann'),
  event(2, 2, 'invoke', 'greet', 'Bob'),
  event(3, 2, 'ok', 'greet', 'Hello Ann'),
].join('\n');

const checker = (name: string, answer: string): string => `import { defineChecker } from 'splitbrain';
export default defineChecker({ guarantee: '${name}', summary: 'Everybody is greeted by name', operations: ['greet'],
  find: ({ operations }) => (${answer}) });`;
const wrong = `operations.filter(({ input, output }) => output !== 'Hello ' + input)`;

const cwd = projectFolder({
  'greetings.jsonl': history,
  'polite.ts': checker(
    'polite',
    `{ checked: operations.length, anomalies: ${wrong}.map((one) => ({ operations: [one], text: one.input + ' was called by another name.' })) }`,
  ),
  'no-answer.ts': checker('no-answer', 'undefined'),
  'thrower.ts': checker('thrower', 'operations.nothing.at(1)'),
  'own.config.ts': `export default { checkers: ['./polite.ts'] };`,
});

test.each([
  '--require ./polite.ts',
  '--load ./polite.ts --require polite',
  '--config own.config.ts --require polite',
  // No built-in checker supports these operations.
  '--config own.config.ts',
])('a custom checker can check any history: check %s', async (words) => {
  const args = ['check', 'greetings.jsonl', '--verbose', ...words.split(' ')];
  const { out, err, code } = await splitbrain(args, { cwd });
  expect(out, err).toContain('Bob was called by another name.');
  expect(out).toMatch(/Polite +violated 1×/);
  expect(code).toBe(1);
});

test('its anomaly also appears in the report of a history', async () => {
  const { err, code } = await splitbrain(['report', 'greetings.jsonl', '--require', './polite.ts'], { cwd });
  expect(code, err).toBe(0);
});

test.each([
  ['no-answer', /checker of no-answer returned invalid findings: expected an object, got undefined/],
  ['thrower', /checker of thrower threw an error: TypeError: .*\n +at .*thrower\.ts:3/],
])('an invalid checker is reported with a valid example: %s', async (name, why) => {
  const { err, code } = await splitbrain(['check', 'greetings.jsonl', '--require', `./${name}.ts`], { cwd });
  expect(err).toMatch(why);
  expect(err).toContain('must return an object like');
  expect(code).toBe(254);
});

test('a guarantee without a checker is rejected before the run', async () => {
  const { err, code } = await splitbrain(['test', '--require', 'polite'], { cwd });
  expect(err).toMatch(/Unknown guarantee "polite"\. .*read-your-writes/);
  expect(code).toBe(254);
});
