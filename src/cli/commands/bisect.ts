import { Command } from '@commander-js/extra-typings';
import { bisectExitCode } from '../bisect-exit-code.js';
import { withTrust } from '../catalog-of-file.js';

/** `splitbrain bisect` tells `git bisect run` whether a commit has a failure. */
export function bisectCommand() {
  return withTrust(new Command('bisect'))
    .description(
      'Runs a regression or the plan of a run, with perturbed and fresh plans as `corpus run` does, and says only what `git bisect run` wants to hear. Exit codes: 0 the failure is not there, 1 it is, 125 that cannot be told.',
    )
    .argument('<run>', 'a regression, the folder of a run, or a plan')
    .addHelpText(
      'after',
      `
Example:
  $ git bisect start HEAD v1.4.0
  $ git bisect run npx splitbrain bisect corpus/lost-on-restart.json`,
    )
    .action(async (run, given) => {
      process.exitCode = await bisectExitCode(run, given);
    });
}
