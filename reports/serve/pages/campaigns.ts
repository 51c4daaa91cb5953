import { basename } from 'node:path';
import { groupBy } from '../../../src/base/collections.js';
import { showText } from '../../../src/base/escape.js';
import { formatCount, formatDuration, pluralize } from '../../../src/base/format.js';
import type { Blob } from '../../../src/search/campaign/campaign-folder.js';
import type { CampaignLock } from '../../../src/search/campaign/lock.js';
import { campaignVerdict, failuresByFrequency, newFailures } from '../../../src/search/campaign/tally.js';
import { trendOf, trendPointOf } from '../../../src/search/campaign/trend.js';
import type { CampaignSummary } from '../../../src/search/store/campaign-summary.js';
import type { StoreListing } from '../../../src/search/store/store-index.js';
import { figuresList, icon, momentMarkup } from '../../html/base/components.js';
import { encodePath } from '../../html/base/document.js';
import { html, type Markup } from '../../html/base/markup.js';
import { campaignTone, cellsTable } from '../../html/campaign/tables.js';
import { trendPanels } from '../../html/campaign/trend.js';
import { campaignAnswer, failureTitle, kindsByFrequency } from '../../model/campaign.js';
import { verdictLabel } from '../../model/verdict.js';
import { fileAddress, liveAddress, storeDocument } from './layout.js';

/** Maximum number of campaigns listed for each matrix. */
const MAX_LISTED = 60;

/** Renders all campaigns of a store. Those with the same matrix are grouped, with their trend. */
export function campaignsPage({ campaigns }: StoreListing, store: string): string {
  const groups = [...groupBy(campaigns, ({ matrix }) => matrix).values()];
  return storeDocument({
    title: 'Campaigns',
    place: 'Campaigns',
    store,
    content: html`<header class="verdict">
        <h1>Campaigns</h1>
        <p class="lead">
          ${campaigns.length === 0 ? 'There is none here yet: splitbrain torture makes one.' : `${pluralize(campaigns.length, 'campaign')} of ${pluralize(groups.length, 'matrix', 'matrices')}, newest first.`}
        </p>
      </header>
      ${groups.map(matrixSection)}`,
  });
}

function matrixSection(campaigns: readonly CampaignSummary[], at: number): Markup {
  const [newest] = campaigns;
  const whole = campaigns.filter(({ running, blob }) => !running && blob.shard.count === 1);
  const nights = trendOf(whole.map(({ blob }) => trendPointOf(blob)));
  const title = newest ? cellWords(newest.blob.campaign.cells.map(({ name }) => name)) : '';
  return html`<section aria-labelledby="matrix-${at}">
    <h2 id="matrix-${at}">${title}</h2>
    ${trendPanels(nights)}
    <ul class="judgements campaigns">
      ${campaigns.slice(0, MAX_LISTED).map(campaignRow)}
    </ul>
    ${campaigns.length > MAX_LISTED && html`<p class="empty">and ${pluralize(campaigns.length - MAX_LISTED, 'older campaign')}</p>`}
  </section>`;
}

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
    <div class="status">
      <span class="chip">${running ? 'running' : verdictLabel(campaignVerdict(blob))}</span>
    </div>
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

/** The current state of a campaign, for the page that follows it. */
export interface LiveView {
  /** Path of its folder, relative to the store. */
  readonly path: string;
  readonly name: string;
  readonly blob: Blob;
  readonly running?: CampaignLock;
  /** Current number of seeds per second; absent when no process runs the campaign. */
  readonly rate?: number;
  /** Seeds per second over the last minutes, one value for each sample. */
  readonly rates: readonly number[];
  /** Estimated milliseconds until all seeds have ended. */
  readonly leftMs?: number;
  readonly hasReport: boolean;
}

const MAX_FAILURES = 30;
const MAX_PROBES = 60;

/** Renders the page of a campaign that is running or was interrupted. Its content is updated while it is open. */
export function livePage(view: LiveView, store: string): string {
  return storeDocument({
    title: view.running ? 'Under way' : 'Campaign',
    place: 'Campaigns',
    store,
    content: html`<div id="live" ${view.running && html`data-events="/events/${encodePath(view.path)}"`}>
      ${liveContent(view)}
    </div>`,
  });
}

/** Renders the part of that page that is updated, as HTML. */
export function renderLive(view: LiveView): string {
  return liveContent(view).text;
}

function liveContent(view: LiveView): Markup {
  return html`${heading(view)} ${failuresSection(view)} ${cellsSection(view)} ${probesSection(view)}`;
}

function heading({ path, name, blob, running, rate, rates, leftMs, hasReport }: LiveView): Markup {
  const { tally, startedAt } = blob;
  const kinds = kindsByFrequency(tally);
  const tone = newFailures(tally).length > 0 ? 'broken' : running ? 'unknown' : campaignTone(blob);
  const share = progress(blob, running);
  const figures: readonly (readonly [string, string, string | Markup])[] = [
    [
      'Seeds',
      formatCount(tally.seeds),
      running?.seeds === undefined ? '' : `of ${formatCount(running.seeds)}`,
    ],
    ['Seeds per second', rate === undefined ? '–' : rate.toFixed(1), sparkline(rates)],
    [
      'Left',
      running?.phase === 'failures' ? 'soon' : leftMs === undefined ? '–' : formatDuration(leftMs * 1e6),
      running?.phase === 'failures' ? 'failures are being shrunk' : '',
    ],
    ['Runs lasted', formatDuration(tally.simulatedMs * 1e6), pluralize(tally.operations, 'operation')],
    ['Begun', momentMarkup(startedAt).text === '' ? '' : startedAt.slice(11, 16), startedAt.slice(0, 10)],
  ];
  return html`<header class="verdict ${tone}">
    <p class="subject">${showText(name, 100)}</p>
    <h1>${icon(tone)}<span role="status">${answer(blob, running)}</span></h1>
    ${share !== undefined && progressBar(share)}
    ${
      kinds.length > 0 &&
      html`<ul class="breaches">
        ${kinds.map(({ kind, seeds, failures }) => html`<li><strong>${showText(kind, 60)}</strong> ${formatCount(seeds)}× <span>in ${pluralize(new Set(failures.map(({ cell }) => cell)).size, 'cell')}</span></li>`)}
      </ul>`
    }
    ${figuresList(figures)}
    ${!running && hasReport && html`<p class="onward"><a class="button" href="${fileAddress(path)}/index.html">See the campaign’s report</a></p>`}
    ${!running && !blob.complete && html`<p class="lead">It was cut off. The same command goes on with it.</p>`}
  </header>`;
}

function answer(blob: Blob, running: CampaignLock | undefined): string {
  if (!running) return campaignAnswer(blob);
  if (running.phase === 'failures') return 'All seeds have ended';
  const failures = Object.keys(blob.tally.failures).length;
  return failures === 0 ? 'Under way, no failure yet' : `Under way, ${pluralize(failures, 'failure')}`;
}

/** Returns how much of the campaign is done, from 0 to 1. */
function progress({ tally }: Blob, running: CampaignLock | undefined): number | undefined {
  if (!running) return undefined;
  if (running.phase === 'failures') return 1;
  const bySeeds = running.seeds === undefined ? 0 : tally.seeds / running.seeds;
  const byTime =
    running.budgetMs === undefined ? 0 : (Date.now() - Date.parse(running.since)) / running.budgetMs;
  return Math.min(1, Math.max(bySeeds, byTime));
}

function progressBar(share: number): Markup {
  const percent = Math.round(share * 100);
  return html`<svg
    class="progress"
    viewBox="0 0 100 2"
    preserveAspectRatio="none"
    role="img"
    aria-label="${percent} % done"
  >
    <rect width="${(share * 100).toFixed(2)}" height="2" />
  </svg>`;
}

function failuresSection({ path, blob: { tally } }: LiveView): Markup {
  const failures = failuresByFrequency(tally);
  return html`<section id="failures">
    <h2>Failures</h2>
    ${
      failures.length === 0
        ? html`<p class="empty">None yet.</p>`
        : html`<ul class="judgements">
            ${failures.slice(0, MAX_FAILURES).map(
              (failure) =>
                html`<li class="broken">
                  ${icon('broken')}
                  <div class="name">
                    <strong>${showText(failureTitle(failure), 120)}</strong
                    ><span>${showText(failure.cell, 80)}</span>
                  </div>
                  <div class="status"><span class="chip">${pluralize(failure.seeds, 'seed')}</span></div>
                  <div class="evidence">
                    <span>first number ${formatCount(failure.first)}</span
                    ><span
                      >smallest <code>${showText(failure.smallest.seed, 60)}</code>,
                      ${pluralize(failure.smallest.operations, 'operation')}</span
                    >
                  </div>
                </li>`,
            )}
          </ul>`
    }
    ${failures.length > MAX_FAILURES && html`<p class="empty">and ${formatCount(failures.length - MAX_FAILURES)} more</p>`}
    <p class="onward"><a class="button" href="${fileAddress(path)}/">Files of the campaign</a></p>
  </section>`;
}

function cellsSection({ blob: { tally } }: LiveView): Markup {
  return html`<section id="cells">
    <h2>Cells</h2>
    ${cellsTable(tally)}
  </section>`;
}

function probesSection({ blob: { tally } }: LiveView): Markup | false {
  const entries = Object.entries(tally.probes);
  const unseen = entries.filter(([, count]) => count === 0);
  return (
    entries.length > 0 &&
    html`<section id="probes">
      <h2>Probes not yet seen</h2>
      <p class="lead">
        ${formatCount(entries.length - unseen.length)} of ${pluralize(entries.length, 'probe')} seen.
      </p>
      ${
        unseen.length > 0 &&
        html`<ul class="judgements quiet">
          ${unseen.slice(0, MAX_PROBES).map(
            ([name]) =>
              html`<li class="unknown">
                ${icon('unknown')}
                <div class="name"><strong>${showText(name, 120)}</strong></div>
                <div class="status"><span class="chip">not yet</span></div>
              </li>`,
          )}
        </ul>`
      }
    </section>`
  );
}

const WIDTH = 120;
const HEIGHT = 18;

/** Draws numbers as a small line, from 0 to the greatest; nothing where there are too few. */
export function sparkline(figures: readonly number[]): Markup {
  if (figures.length < 3) return html``;
  const most = Math.max(...figures, 1e-9);
  const points = figures.map((figure, index) => {
    const x = (index / (figures.length - 1)) * WIDTH;
    return `${x.toFixed(1)},${(HEIGHT - 1 - (figure / most) * (HEIGHT - 2)).toFixed(1)}`;
  });
  return html`<svg
    class="sparkline"
    viewBox="0 0 ${WIDTH} ${HEIGHT}"
    preserveAspectRatio="none"
    aria-hidden="true"
  >
    <polyline points="${points.join(' ')}" />
  </svg>`;
}
