import { existsSync } from 'node:fs';
import { join, relative } from 'node:path';
import type { CampaignRecord, KeptFailure } from '../../../reports/campaign/record.js';
import { renderCampaignPage } from '../../../reports/html/campaign/page.js';
import { renderJunit } from '../../../reports/junit.js';
import { renderMarkdown } from '../../../reports/markdown.js';
import { failuresByFrequency } from '../../../reports/model/campaign.js';
import { writeFileAtomic } from '../../base/files.js';
import { drawPlan } from '../../run/draw-plan.js';
import { RunFolder } from '../../run/run-folder.js';
import { keepRun, reportKeptRun } from '../../run/stages.js';
import { commandOn, missingDefinitions } from '../../run/trust.js';
import { taskNumber } from './campaign.js';
import { ClusterReruns } from './cluster-reruns.js';
import type { Conclusion } from './conclusion.js';
import { shrinkFailure } from './shrink-failure.js';
import type { FailureTally, Tally } from './tally.js';
import { nightOf, trendOf } from './trend.js';

/** Seeds that are kept with their reports: those of the most frequent failures. */
const MAX_KEPT = 10;

/**
 * Concludes a campaign after its last seed: writes the blob, keeps failures and makes them smaller, and writes the reports
 * (`index.html`, `junit.xml`, `summary.md`).
 */
export async function concludeCampaign(conclusion: Conclusion): Promise<CampaignRecord> {
  const { folder, blob, earlier } = conclusion;
  folder.writeBlob(blob);
  const record: CampaignRecord = {
    ...blob,
    kept: await keepFailures(conclusion),
    ...(earlier.length > 0 && { trend: trendOf([...earlier, nightOf(blob)]) }),
  };
  writeFileAtomic(join(folder.path, 'junit.xml'), renderJunit(record));
  writeFileAtomic(join(folder.path, 'summary.md'), renderMarkdown(record));
  writeFileAtomic(join(folder.path, 'index.html'), renderCampaignPage(record));
  return record;
}

/** Returns the failures whose runs a campaign keeps. */
export function failuresToKeep(tally: Tally): readonly FailureTally[] {
  return failuresByFrequency(tally).slice(0, MAX_KEPT);
}

/** Keeps the smallest seeds of the most frequent failures. After an interruption the rest is not made smaller. */
async function keepFailures(conclusion: Conclusion): Promise<readonly KeptFailure[]> {
  const { blob, signal, catalog } = conclusion;
  const kept: KeptFailure[] = [];
  const reruns = new ClusterReruns(conclusion.reruns, signal, catalog);
  for (const failure of failuresToKeep(blob.tally)) {
    const { command, report } = await keepSmallest(conclusion, failure);
    const shrunk = signal.aborted ? undefined : await shrinkFailure(conclusion, failure, reruns);
    kept.push({ failure, command, ...(report !== undefined && { report }), ...shrunk });
  }
  return kept;
}

/** Runs the smallest seed of a failure again, with all files and a report. A crash has none. */
async function keepSmallest(
  { folder, blob: { campaign }, catalog, commandFor, signal }: Conclusion,
  { failure, smallest }: FailureTally,
): Promise<{ readonly command: string; readonly report?: string }> {
  const cell = campaign.cells[smallest.number % campaign.cells.length];
  if (cell && missingDefinitions(cell.settings, catalog).length > 0) {
    // Without its modules a seed can neither be drawn nor run, but a shard may have kept its run.
    const kept = new RunFolder(folder.keptSeed(smallest.number));
    if (!existsSync(kept.historyFile)) return { command: '' };
    await reportKeptRun(kept, undefined, signal, catalog);
    const command = commandOn('replay', kept.path, kept.readPlan(catalog), catalog);
    return { command, report: relative(folder.path, kept.reportFile) };
  }
  const { settings } = taskNumber(campaign, smallest.number, catalog);
  const command = commandFor(settings);
  if (!failure) return { command };
  // One seed may be the smallest of several failures.
  const run = new RunFolder(folder.keptSeed(smallest.number));
  if (!existsSync(run.reportFile)) {
    const isSimulated = settings.cluster === 'simulation';
    if (existsSync(run.historyFile)) {
      await reportKeptRun(run, isSimulated ? command : undefined, signal, catalog);
    }
    // A run on a real cluster cannot be made again.
    else if (!isSimulated) return { command };
    else await keepRun(run, drawPlan(settings, catalog), command, signal, catalog);
  }
  return { command, report: relative(folder.path, run.reportFile) };
}
