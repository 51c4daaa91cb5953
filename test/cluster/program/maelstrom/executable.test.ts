import { homedir } from 'node:os';
import { expect, test } from 'vitest';
import { splitCommand } from '../../../../src/cluster/program/maelstrom/executable.js';

test.each([
  ['python3 node.py', ['python3', 'node.py']],
  ['  node   --flag=1 ', ['node', '--flag=1']],
  [`node 'my node.js' "a b"`, ['node', 'my node.js', 'a b']],
  [String.raw`./my\ node "say \"hi\"" 'it"s' a\\b`, ['./my node', 'say "hi"', 'it"s', String.raw`a\b`]],
  [`a"b c"d ''`, ['ab cd', '']],
  ['~/bin/node ~x "~/y"', [`${homedir()}/bin/node`, '~x', '~/y']],
])('splitCommand splits %s', (command, words) => {
  expect(splitCommand(command)).toEqual(words);
});

test('splitCommand rejects an empty command or an unterminated quote', () => {
  expect(() => splitCommand(' ')).toThrow(/Specify a program/);
  expect(() => splitCommand(`node 'x`)).toThrow(/Unterminated quote '/);
});
