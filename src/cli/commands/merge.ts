import { existsSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { join } from 'node:path';
import { Command, Option } from '@commander-js/extra-typings';
import { leftOutWords } from '../../../reports/model/campaign.js';
import { modulesOf } from '../../run/catalog.js';
import { SettingsError } from '../../run/settings-error.js';
import { whyUntrusted } from '../../run/trust.js';
import { CampaignFolder } from '../../search/campaign/campaign-folder.js';
import { failuresToKeep } from '../../search/campaign/conclude-campaign.js';
import { earlierNights } from '../../search/campaign/earlier-nights.js';
import { copyKept, mergeCampaigns } from '../../search/campaign/merge-campaigns.js';
import { SeedPool } from '../../search/campaign/seed-pool.js';
import { catalogNaming, sayUnloaded, withTrust } from '../catalog-of-file.js';
import { exitCodeOf } from '../exit-code.js';
import { parseDuration, parsePositiveCount } from '../parse-values.js';
import { printConclusion } from '../print-conclusion.js';
import { sayLeftOut } from '../say-left-out.js';

/** `splitbrain merge`: the shards of a campaign as one. */
export function mergeCommand() {
  return withTrust(new Command('merge'))
    .description(
      'Makes one campaign of the shards that several machines have done: one tally, one report, one junit.xml. What the shards have kept and shrunk is taken over.',
    )
    .argument('<folders...>', 'the shards’ folders, each with its campaign.json')
    .option('--out <folder>', 'where to put it (default: a new one in the store)')
    .option('--store <folder>', 'where campaigns are kept', 'store')
    .option(
      '--trend <folders...>',
      'folders of earlier campaigns to compare with, beside those of the same matrix in the store',
    )
    .option('--workers <count>', 'threads', parsePositiveCount, availableParallelism())
    .addOption(
      new Option('--shrink-budget <duration>', 'for how long to make a failure smaller')
        .argParser(parseDuration)
        .default(30_000, '30s'),
    )
    .addHelpText(
      'after',
      `
Examples:
  $ npx splitbrain merge shards/*
  $ npx splitbrain merge shard-1 shard-2 --out nightly

Exit codes: as of torture; a campaign whose shards are not all there, or not all at their end, is unknown at best.`,
    )
    .action(async (paths, { out, store, workers, shrinkBudget, trend = [], ...given }) => {
      const folders = paths.map((path) => new CampaignFolder(path));
      const blob = mergeCampaigns(folders);
      if (out !== undefined && existsSync(join(out, 'campaign.json'))) {
        throw new SettingsError(`${out} holds a campaign already: name another folder with --out.`);
      }
      const { campaign, shard, commit, knownFailures } = blob;
      const cells = campaign.cells.map(({ settings }) => settings);
      const catalog = await catalogNaming(
        campaign.modules ?? [],
        cells.map(({ target }) => target),
        given,
      );
      const refusals = cells.flatMap((cell) => whyUntrusted(cell, catalog) ?? []);
      for (const why of refusals) sayLeftOut(`Failures are merged, but not run again or shrunk. ${why}`);
      if (refusals.length === 0) sayUnloaded(catalog);
      const about = {
        campaign,
        shard,
        ...(commit !== undefined && { commit }),
        ...(knownFailures && { knownFailures }),
      };
      const folder =
        out === undefined
          ? CampaignFolder.create(store, about, new Date())
          : CampaignFolder.at(out, about, new Date());
      for (const failure of failuresToKeep(blob.tally)) copyKept(failure, folders, folder);
      const earlier = earlierNights({ campaign, folder, store, regions: trend });
      const modules = modulesOf(catalog);
      const pool = new SeedPool({ workers, timeoutMs: 60_000, memoryMb: 1024, modules });
      try {
        const valid = await printConclusion({
          folder,
          blob,
          pool,
          catalog,
          shrinkBudgetMs: shrinkBudget,
          reruns: 0,
          earlier,
        });
        if (blob.lacking) {
          process.stderr.write(
            `${leftOutWords(blob) ?? ''} Run the rest with the campaign’s command and --shard, and merge again.\n`,
          );
        }
        process.exitCode = exitCodeOf(valid);
      } finally {
        await pool.close();
      }
    });
}
