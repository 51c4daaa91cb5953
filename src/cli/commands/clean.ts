import { Command } from '@commander-js/extra-typings';
import { pluralize } from '../../base/format.js';

/** `splitbrain clean` removes the containers and networks left behind by killed runs. */
export function cleanCommand() {
  return new Command('clean')
    .description(
      'Removes the containers and networks of runs whose controller has exited. Active runs are not affected.',
    )
    .option('--all', 'also remove those of runs that may still be active')
    .addHelpText('after', '\nExample:\n  $ npx splitbrain clean')
    .action(async ({ all }) => {
      const { sweepLeftovers } = await import('../../cluster/runtime/docker/resources.js');
      const { containers, networks } = await sweepLeftovers({ all: all ?? false });
      process.stdout.write(
        `Removed ${pluralize(containers, 'container')} and ${pluralize(networks, 'network')}.\n`,
      );
    });
}
