import { expect, test } from 'vitest';
import { splitbrainProgram } from '../../src/cli/commands/program.js';
import { commandsIn, filesIn, textOf } from './documented-commands.js';
import { runInProcess } from './run-in-process.js';

// documentation.test.ts runs scaled-down versions of the documented commands. These tests check that the originals
// parse.
const files = [
  'README.md',
  'CONTRIBUTING.md',
  ...filesIn('docs', /\.md$/),
  ...filesIn('docs/replication', /\.md$/),
  ...filesIn('examples/ci', /\.ya?ml$/),
  ...filesIn('.github/workflows', /\.yml$/),
];

async function parse(words: readonly string[]): Promise<void> {
  const program = await splitbrainProgram();
  const disarm = (command: typeof program): void => {
    command.configureOutput({ writeErr: () => undefined, writeOut: () => undefined });
    if (command.commands.length === 0) command.action(() => undefined);
    for (const child of command.commands) disarm(child as typeof program);
  };
  disarm(program);
  await program.parseAsync([...words], { from: 'user' });
}

const texts = files.map((file) => [file, textOf(file)] as const);
for (const command of (await splitbrainProgram()).commands) {
  const { out } = await runInProcess([command.name(), '--help']);
  texts.push([`${command.name()} --help`, out]);
}
const commands = texts.flatMap(([place, text]) =>
  commandsIn(text).map((words) => [place, words.join(' '), words] as const),
);

test('commands are found', () => {
  expect(commands.length).toBeGreaterThan(40);
});

test.each(commands)('%s: splitbrain %s', async (_file, _text, words) => {
  await parse(words);
});

test('an invalid command line is rejected', async () => {
  await expect(parse(['torture', '--sed', '1'])).rejects.toThrow('unknown option');
  await expect(parse(['tortur'])).rejects.toThrow();
  await expect(parse(['torture', '--shard', '17/16'])).rejects.toThrow('3/16');
});
