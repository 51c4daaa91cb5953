import { Command } from '@commander-js/extra-typings';
import { pluralize } from '../../base/format.js';

/** `splitbrain clean` removes what killed runs and runs with `--keep` have left in Docker. */
export function cleanCommand() {
  return new Command('clean')
    .description(
      'Removes the containers, volumes and networks of runs that were killed or used --keep. Active runs are not affected.',
    )
    .option('--all', 'also remove those of runs that may still be active')
    .addHelpText('after', '\nExample:\n  $ npx splitbrain clean')
    .action(async ({ all }) => {
      const { sweepLeftovers } = await import('../../cluster/runtime/docker/resources.js');
      const { containers, volumes, networks } = await sweepLeftovers({ kept: true, all: all ?? false });
      process.stdout.write(
        `Removed ${pluralize(containers, 'container')}, ${pluralize(volumes, 'volume')} and ${pluralize(networks, 'network')}.\n`,
      );
    });
}
