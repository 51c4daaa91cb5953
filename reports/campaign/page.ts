import { showText } from '../../src/base/escape.js';
import { formatCount, formatDuration, pluralize } from '../../src/base/format.js';
import { campaignVerdict, type Tally } from '../../src/search/campaign/tally.js';
import { aboutManyRuns } from '../html/about-many-runs.js';
import { figuresList } from '../html/figures-list.js';
import { icon } from '../html/icon.js';
import { html, type Markup } from '../html/markup.js';
import { coverageSection } from './page/coverage-section.js';
import { evidenceSection } from './page/evidence-section.js';
import { failuresSection } from './page/failures-section.js';
import { matrixSection } from './page/matrix-section.js';
import { plantedBugsSection } from './page/planted-bugs-section.js';
import { trendSection } from './page/trend-section.js';
import type { CampaignRecord } from './record.js';
import { campaignTone } from './tone.js';
import {
  besideHint,
  campaignAnswer,
  failuresByFrequency,
  kindsByFrequency,
  leftOutWords,
  ruleOfThree,
  runPlace,
} from './words.js';

/**
 * Renders a campaign as one HTML file that loads nothing else. Its links lead to the reports beside it.
 * @throws Error when the page's own code has not been built
 */
export function renderCampaignPage(record: CampaignRecord): string {
  const answer = campaignAnswer(record);
  return aboutManyRuns(
    answer,
    html`${answerSection(record, answer)} ${matrixSection(record)} ${trendSection(record.trend ?? [])}
    ${failuresSection(record)} ${plantedBugsSection(record)} ${coverageSection(record)}
    ${evidenceSection(record)} ${probesSection(record)}`,
  );
}

function answerSection(record: CampaignRecord, answer: string) {
  const { campaign, shard, tally, wallMs, startedAt } = record;
  const valid = campaignVerdict(record);
  const place = runPlace(campaign);
  const tone = campaignTone(record);
  const leftOut = leftOutWords(record);
  const { seeds, operations, simulatedMs, canaries } = tally;
  const rate = wallMs > 0 ? `${(seeds / (wallMs / 1000)).toFixed(1)} per second` : '';
  const figures: readonly (readonly [string, string, string] | false)[] = [
    ['Seeds', formatCount(seeds), rate],
    [
      'Operations',
      formatCount(operations),
      wallMs > 0 ? `${formatCount(Math.round(operations / (wallMs / 1000)))} per second` : '',
    ],
    [
      place.charAt(0).toUpperCase() + place.slice(1),
      formatDuration(simulatedMs * 1e6),
      `in ${formatDuration(wallMs * 1e6)}`,
    ],
    ['Seed names', `${showText(campaign.seed, 30)}-…`, startedAt.slice(0, 16).replace('T', ' ')],
    canaries.planted > 0 && [
      'Canaries',
      `${canaries.reported} of ${canaries.planted}`,
      'planted bugs reported',
    ],
    shard.count > 1 && ['Shard', `${shard.index} of ${shard.count}`, ''],
  ];
  const hint = valid === true && besideHint(record);
  return html`<header class="verdict ${tone}">
    <p class="subject">Campaign</p>
    <h1>${icon(tone)}<span>${answer}</span></h1>
    ${kindsList(tally)}
    ${
      leftOut !== undefined &&
      html`<ul class="reasons">
        <li>${leftOut}</li>
      </ul>`
    }
    ${valid === true && seeds >= 3 && html`<p class="lead">${ruleOfThree(seeds)}.</p>`}
    ${hint && html`<p>${hint}</p>`} ${figuresList(figures)}
  </header>`;
}

/** Lists failures by kind, each with a link to its first one. */
function kindsList(tally: Tally): Markup | false {
  const kinds = kindsByFrequency(tally);
  const regions = new Map(failuresByFrequency(tally).map((failure, index) => [failure, index]));
  return (
    kinds.length > 0 &&
    html`<ul class="breaches">
      ${kinds.map(({ kind, seeds, failures }) => {
        const [first] = failures;
        return html`<li>
          <a href="#failure-${first && regions.get(first)}"><strong>${kind}</strong></a>
          ${formatCount(seeds)}×
          <span>in ${pluralize(new Set(failures.map(({ cell }) => cell)).size, 'cell')}</span>
        </li>`;
      })}
    </ul>`
  );
}

function probesSection({ tally: { probes } }: CampaignRecord): Markup | false {
  const entries = Object.entries(probes).sort(([, a], [, b]) => a - b);
  if (entries.length === 0) return false;
  return html`<section id="probes">
    <h2>Probes</h2>
    <ul class="judgements">
      ${entries.map(([name, count]) => {
        const tone = count > 0 ? 'kept' : 'unknown';
        return html`<li class="${tone}">
          ${icon(tone)}
          <div class="name"><strong>${showText(name, 120)}</strong></div>
          <div class="status">
            <span class="chip">${count > 0 ? `${formatCount(count)}×` : 'never seen'}</span>
          </div>
        </li>`;
      })}
    </ul>
  </section>`;
}
