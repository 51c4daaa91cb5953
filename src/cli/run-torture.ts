import pc from 'picocolors';
import { escapeControls, showName, showText } from '../base/escape.js';
import { shortPath } from '../base/files.js';
import { pluralize } from '../base/format.js';
import { CampaignSession, type SessionOptions } from '../search/campaign/campaign-session.js';
import type { Campaign, Shard } from '../search/campaign/campaign.js';
import { isThreadEnd } from '../search/campaign/seed-pool.js';
import type { FailureTally } from '../search/campaign/tally.js';
import { CampaignStatus } from './campaign-status.js';
import { ExitCode, exitCodeOf } from './exit-code.js';
import { cutShort } from './interrupt.js';
import { printConclusion } from './print-conclusion.js';

/** Runs a campaign, or continues one that was interrupted. Prints failures as they occur, and a summary at the end. */
export async function runTorture(asked: Campaign, shard: Shard, options: SessionOptions): Promise<void> {
  const session = new CampaignSession(asked, shard, options);
  const { folder, campaign, doneBefore, leftMs, seeds } = session;
  process.stderr.write(pc.dim(`${describeCampaign(campaign, shard)}: ${shortPath(folder.path)}\n`));
  if (doneBefore > 0) {
    process.stderr.write(
      pc.dim(`Going on after ${doneBefore} seeds that are done; --fresh would begin anew.\n`),
    );
  }
  const status = new CampaignStatus({ budgetMs: leftMs, seeds, doneBefore });
  try {
    const blob = await cutShort((signal) =>
      session.runSeeds({
        signal,
        onFailure(failure) {
          status.clear();
          const word = failure.known ? pc.yellow('known') : pc.red('failed');
          process.stderr.write(`${word} ${describeFailure(failure)}\n`);
        },
        onTally: (tally) => status.show(tally),
      }),
    );
    status.clear();
    const valid = await printConclusion(session.concluding(blob));
    if (!blob.complete) {
      process.stderr.write('The campaign was cut off; the same command goes on with it.\n');
    }
    // If every run threw, the mistake is in the target or the workload, and no promise was broken.
    const { operations, failures } = blob.tally;
    const crashes = Object.values(failures).map(({ crash }) => crash);
    const isUntested = operations === 0 && crashes.some((crash) => crash && !isThreadEnd(crash));
    if (isUntested) {
      process.stderr.write(
        'Nothing was tested, because no run came to its end. The command above shows where the error was thrown.\n',
      );
    }
    process.exitCode = isUntested ? ExitCode.badArguments : exitCodeOf(valid);
  } finally {
    status.clear();
    await session.close();
  }
}

function describeCampaign({ seed, cells, seeds, swarm }: Campaign, { index, count }: Shard): string {
  const parts = [
    seeds === undefined ? 'Seeds' : pluralize(seeds, 'seed'),
    `${showName(seed, 60)}-…`,
    cells.length > 1 ? `over ${cells.length} cells` : `of ${cells[0]?.name ?? ''}`,
    ...(swarm ? ['with faults and rates drawn for each'] : []),
    ...(count > 1 ? [`shard ${index} of ${count}`] : []),
  ];
  return parts.join(' ').replace(/ (shard \d)/, ', $1');
}

function describeFailure({ failure, crash, cell, smallest }: FailureTally): string {
  const what = failure ? failure.kind : escapeControls(crash ?? '');
  return `${what} in ${showText(cell, 80)}, seed ${showName(smallest.seed, 60)}`;
}
