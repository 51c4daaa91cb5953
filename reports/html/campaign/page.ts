import { showText } from '../../../src/base/escape.js';
import { formatCount, formatDuration, pluralize } from '../../../src/base/format.js';
import type { CampaignRecord, SavedFailure } from '../../../src/search/campaign/record.js';
import { campaignVerdict, failuresByFrequency, type Tally } from '../../../src/search/campaign/tally.js';
import { sceneOf } from '../../diagram/scene.js';
import {
  besideHint,
  campaignAnswer,
  failureTitle,
  keptOf,
  kindsByFrequency,
  knownWords,
  leftOutWords,
  notSeenWords,
  ruleOfThree,
  runPlace,
  searchWords,
  shrinkingWords,
  sizeWords,
} from '../../model/campaign.js';
import { figuresList, icon } from '../base/components.js';
import { aboutManyRuns } from '../base/document.js';
import { html, type Markup } from '../base/markup.js';
import { diagramMarkup, drawAnomaly } from '../diagram/space-time.js';
import {
  campaignTone,
  coverageSection,
  evidenceSection,
  matrixSection,
  plantedBugsSection,
} from './tables.js';
import { trendSection } from './trend.js';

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

/** Renders each failure with its proof, its smallest plan, and the command that reproduces it. */
export function failuresSection(record: CampaignRecord): Markup {
  const { tally, saved: kept } = record;
  const failures = failuresByFrequency(tally);
  return html`<section id="failures">
    <h2>Failures</h2>
    ${
      failures.length === 0
        ? html`<p class="empty">None.</p>`
        : failures.map((failure, index) =>
            failureArticle(keptOf(failure, kept) ?? { failure, command: '' }, index),
          )
    }
    ${notSeenWords(record).map((text) => html`<p>${showText(text, 500)}</p>`)}
  </section>`;
}

function failureArticle(kept: SavedFailure, at: number): Markup {
  const { failure, report, command, counterexample: shrunk } = kept;
  const search = searchWords(kept);
  const { cell, seeds, first, smallest } = failure;
  const known = knownWords(failure);
  const witness = shrunk?.witness;
  const diagram =
    witness &&
    drawAnomaly(witness.anomaly, witness.run.history, {
      ...sceneOf(witness.run),
      report: encodeURI(shrunk.report ?? ''),
    });
  return html`<div class="group ${failure.known ? 'unknown' : 'broken'}" id="failure-${at}">
    <article class="anomaly">
      <h3>${showText(failureTitle(failure), 200)}</h3>
      ${shrunk?.explanation && html`<p class="story">${showText(shrunk.explanation, 2000)}</p>`}
      <p class="lead">
        ${showText(cell, 80)} · ${pluralize(seeds, 'seed')}, first number ${formatCount(first)} · smallest
        ${showText(smallest.seed, 60)}, ${pluralize(smallest.operations, 'operation')}
        ${failure.failure && html` · shape: ${showText(failure.failure.shape, 120)}`}
      </p>
      ${known !== undefined && html`<p><strong>${known}</strong></p>`} ${search && html`<p>${search}</p>`}
      ${
        shrunk &&
        html`<p>
          <a href="${encodeURI(shrunk.report ?? '')}">Report of the shrunk run</a>:
          ${sizeWords(shrunk.size)}${shrinkingWords(shrunk)}.
        </p>`
      }
      ${
        shrunk?.steps &&
        html`<details open>
          <summary>The shrunk plan</summary>
          <ol class="plan-steps">
            ${shrunk.steps.map((step) => html`<li><code>${showText(step, 200)}</code></li>`)}
          </ol>
        </details>`
      }
      ${diagram && diagramMarkup(diagram, `Picture of failure ${at + 1}`)}
      ${report && html`<p><a href="${encodeURI(report)}">Report of the ${search ? 'run on the cluster' : 'smallest seed'}</a></p>`}
      ${[shrunk?.command, command].map(
        (text, which) =>
          text &&
          html`<div class="reproduce">
            <span class="label">${which === 0 ? 'Replay' : 'Reproduce'}</span
            ><code id="command-${at}-${which}">${showText(text, 2000)}</code
            ><button type="button" class="copy" data-copy="command-${at}-${which}">Copy</button>
          </div>`,
      )}
    </article>
  </div>`;
}
