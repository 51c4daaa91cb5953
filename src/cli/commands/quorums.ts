import { join } from 'node:path';
import { renderQuorums } from '../../../reports/quorums/page.js';
import { quorumHeading, quorumLine } from '../../../reports/quorums/terminal.js';
import { shortPath, writeFileAtomic } from '../../base/files.js';
import { folderInside } from '../../run/folder-inside.js';
import { datedName, newFolder } from '../../run/new-folder.js';
import { measureQuorums, type QuorumFigures } from '../../search/experiment/measure-quorums.js';
import { interruptible } from '../interrupt.js';
import { loadProject } from '../load-project.js';
import { parsePositiveCount } from '../parse-values.js';
import { printing } from '../printing.js';
import { commandLine, resolveSettings } from '../resolve-settings.js';
import { withSettings } from '../settings-options.js';

/** Faults that make replicas unreachable, which is what quorums are for. */
const usualFaults = ['kill', 'partition'] as const;

/** `splitbrain quorums` compares sizes of quorums. */
export function quorumsCommand() {
  return withSettings('quorums')
    .description(
      'Runs the same plans with quorums of different sizes, and compares how many operations succeed, how long they take, and how many reads are stale. w replicas must confirm a write, and r must answer a read. Nodes are killed and cut off meanwhile, unless --faults says otherwise.',
    )
    .option('--seeds <count>', 'number of plans', parsePositiveCount, 20)
    .option('--store <folder>', 'where the page is kept', 'store')
    .addHelpText(
      'after',
      `
Examples:
  $ npx splitbrain quorums --nodes 3
  $ npx splitbrain quorums --nodes 5 --faults slow-node
  $ npx splitbrain quorums --nodes 3 -o repair=write-back -o order=counter

Exit codes: 0 done, 130 interrupted, 254 bad arguments, 255 crash.`,
    )
    .action(async ({ seeds, store, ...given }) => {
      const { catalog, ...project } = await loadProject({ faults: usualFaults, ...given });
      const settings = resolveSettings(project.given, project.config, catalog);
      const command = `${commandLine('quorums', settings, catalog)} --seeds ${seeds}`;
      const figures: QuorumFigures[] = [];
      let folder = '';
      await interruptible((signal) =>
        measureQuorums(settings, seeds, catalog, {
          signal,
          // The page is complete after each line, in case that no other one comes.
          onFigures(one) {
            if (figures.length === 0) {
              folder = newFolder(join(folderInside(store, 'quorums'), datedName(new Date(), settings.seed)));
              process.stdout.write(`${quorumHeading(printing)}\n`);
            }
            figures.push(one);
            process.stdout.write(`${quorumLine(one)}\n`);
            writeFileAtomic(join(folder, 'index.html'), renderQuorums({ seeds, command, figures }));
          },
        }),
      );
      process.stdout.write(`\n${shortPath(folder)}/index.html\n`);
    });
}
