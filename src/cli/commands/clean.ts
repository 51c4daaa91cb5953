import { Command } from '@commander-js/extra-typings';
import { pluralize } from '../../base/format.js';

/** `splitbrain clean` removes containers and networks of controllers that were killed. */
export function cleanCommand() {
  return new Command('clean')
    .description(
      'Removes containers and networks of runs whose controller is gone. Runs that are still going on are left alone.',
    )
    .option('--all', 'remove also those of runs that may still be going on')
    .addHelpText('after', '\nExample:\n  $ npx splitbrain clean')
    .action(async ({ all }) => {
      const { sweepLeftovers } = await import('../../cluster/docker/sweep.js');
      const { containers, networks } = await sweepLeftovers({ all: all ?? false });
      process.stdout.write(
        `Removed ${pluralize(containers, 'container')} and ${pluralize(networks, 'network')}.\n`,
      );
    });
}
