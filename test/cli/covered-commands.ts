import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { enterDocumentationFolder, leaveDocumentationFolder } from './documentation-folder.js';
import { commandsIn, textOf } from './documented-commands.js';
import { runInProcess } from './run-in-process.js';
import { scaleDown } from './scale-down.js';

/** The distinct commands in docs/replication/coverage.md. */
const commands = [
  ...new Set(commandsIn(textOf('docs/replication/coverage.md')).map((words) => words.join(' '))),
];

/**
 * Runs scaled-down commands from the coverage page. A command may exit with FAIL (1) or UNKNOWN (2), but not with an
 * error.
 * @param every the sampling interval; 1 runs every command
 */
export function runCoverage(every: number): void {
  beforeAll(enterDocumentationFolder);
  afterAll(leaveDocumentationFolder);

  describe('commands on the replication coverage page', () => {
    test.each(commands.filter((_, index) => index % every === 0))('%s', async (command) => {
      const words = command.split(' ');
      const { code, out, err } = await runInProcess(scaleDown(words));
      const right = words[0] === 'experiment' || words[0] === 'list' ? [0] : [0, 1, 2];
      expect(right, `${out.slice(-2_000)}\n${err}`).toContain(code);
    });
  });
}
