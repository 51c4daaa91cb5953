import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { enterDocumentationFolder, leaveDocumentationFolder } from './documentation-folder.js';
import { commandsIn, textOf } from './documented-commands.js';
import { runInProcess } from './run-in-process.js';
import { scaleDown } from './scale-down.js';

/** The commands of docs/replication/coverage.md, each once. */
const commands = [
  ...new Set(commandsIn(textOf('docs/replication/coverage.md')).map((words) => words.join(' '))),
];

/**
 * Runs commands of the page about coverage, cut down as all documented ones are. A command may find something (exit code 1)
 * or have too little time for an answer (2), but must not fail.
 * @param every distance between two of the commands that are run
 */
export function runCoverage(every: number): void {
  beforeAll(enterDocumentationFolder);
  afterAll(leaveDocumentationFolder);

  describe('commands that show what a text on replication says', () => {
    test.each(commands.filter((_, index) => index % every === 0))('%s', async (command) => {
      const words = command.split(' ');
      const { code, out, err } = await runInProcess(scaleDown(words));
      const right = words[0] === 'experiment' || words[0] === 'list' ? [0] : [0, 1, 2];
      expect(right, `${out.slice(-2_000)}\n${err}`).toContain(code);
    });
  });
}
