import { appendFileSync } from 'node:fs';
import pc from 'picocolors';
import { githubAnnotations } from '../../reports/github.js';
import { renderMarkdown } from '../../reports/markdown.js';
import { renderCampaign } from '../../reports/terminal/campaign.js';
import { shortPath } from '../base/files.js';
import { concludeCampaign } from '../search/campaign/conclude-campaign.js';
import type { Conclusion } from '../search/campaign/conclusion.js';
import { campaignVerdict } from '../search/campaign/tally.js';
import { writeCommand } from './guard-output.js';
import { cutShort } from './interrupt.js';
import { printing } from './printing.js';
import { commandLine } from './resolve-settings.js';
import { StatusLine } from './status-line.js';

/**
 * Concludes a campaign, prints a summary, and annotates the job on GitHub. After Ctrl-C, failures are not made smaller.
 * @returns the campaign's verdict
 */
export async function printConclusion(
  about: Omit<Conclusion, 'commandFor' | 'signal' | 'onStep'>,
): Promise<boolean | 'unknown'> {
  const { folder, blob, catalog } = about;
  const line = new StatusLine();
  const record = await cutShort((signal) =>
    concludeCampaign({
      ...about,
      commandFor: (settings) => commandLine('test', settings, catalog),
      signal,
      onStep: (words) => (words === '' ? line.clear() : line.show(() => words)),
    }),
  );
  const { GITHUB_ACTIONS, GITHUB_STEP_SUMMARY } = process.env;
  if (GITHUB_STEP_SUMMARY) appendFileSync(GITHUB_STEP_SUMMARY, renderMarkdown(record));
  const path = shortPath(folder.path);
  process.stdout.write(`${renderCampaign(record, path, printing)}\n\n${pc.dim(`  ${path}/index.html`)}\n`);
  if (GITHUB_ACTIONS === 'true') for (const line of githubAnnotations(record)) writeCommand(line);
  return campaignVerdict(blob);
}
