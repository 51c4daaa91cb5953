import { basename } from 'node:path';
import { showText } from '../../src/base/escape.js';
import { formatCount, formatDuration, pluralize } from '../../src/base/format.js';
import type { CampaignSummary } from '../../src/run/store/campaign-summary.js';
import { campaignVerdict, newFailures } from '../../src/search/campaign/tally.js';
import { campaignTone } from '../campaign/tone.js';
import { campaignAnswer, kindsByFrequency } from '../campaign/words.js';
import { icon } from '../html/icon.js';
import { html, type Markup } from '../html/markup.js';
import { momentMarkup } from '../html/moment.js';
import { fileAddress, liveAddress } from './address.js';

const MAX_CELLS = 4;
const MAX_KINDS = 6;

/** Renders a campaign as a row of a list. */
export function campaignRow(campaign: CampaignSummary): Markup {
  const { path, blob, running, hasReport } = campaign;
  const { tally, wallMs, commit, shard, startedAt } = blob;
  const tone = running && newFailures(tally).length === 0 ? 'unknown' : campaignTone(blob);
  const kinds = kindsByFrequency(tally);
  const address = running || !hasReport ? liveAddress(path) : `${fileAddress(path)}/index.html`;
  const about = [
    cellWords(blob.campaign.cells.map(({ name }) => name)),
    shard.count > 1 && `shard ${shard.index} of ${shard.count}`,
    commit !== undefined && `commit ${showText(commit.slice(0, 12), 20)}`,
  ].filter((part) => part !== false);
  return html`<li class="campaign ${tone}">
    ${icon(tone)}
    <div class="name">
      <strong
        ><a href="${address}"
          >${running ? 'Under way: ' : ''}${running ? pluralize(tally.seeds, 'seed') : campaignAnswer(blob)}</a
        ></strong
      >
      <span>${showText(basename(path), 80)}</span>
      <span>${about.join(' · ')}</span>
    </div>
    <div class="status"><span class="chip">${running ? 'running' : String(campaignVerdict(blob))}</span></div>
    <div class="evidence">
      ${kinds.length > 0 && html`<span class="kinds">${kinds.slice(0, MAX_KINDS).map(({ kind, seeds }) => html`<b>${showText(kind, 40)} ${formatCount(seeds)}×</b> `)}</span>`}
      <span
        >${pluralize(tally.seeds, 'seed')}${wallMs > 0 && tally.seeds > 0 && `, ${(tally.seeds / (wallMs / 1000)).toFixed(1)} per second`}</span
      >
      <span
        >${pluralize(tally.operations, 'operation')}, ${formatDuration(tally.simulatedMs * 1e6)} of runs</span
      >
    </div>
    <div class="moment">${momentMarkup(startedAt)}</div>
  </li>`;
}

/** Lists the names of a campaign's cells; of many only the first few. */
export function cellWords(names: readonly string[]): string {
  const shown = names.slice(0, MAX_CELLS).map((name) => showText(name, 60));
  return [...shown, ...(names.length > MAX_CELLS ? [`${names.length - MAX_CELLS} more cells`] : [])].join(
    '; ',
  );
}
