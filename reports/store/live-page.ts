import { showText } from '../../src/base/escape.js';
import { formatCount, formatDuration, pluralize } from '../../src/base/format.js';
import type { Blob } from '../../src/search/campaign/campaign-files.js';
import type { Running } from '../../src/search/campaign/running.js';
import { newFailures } from '../../src/search/campaign/tally.js';
import { cellsTable } from '../campaign/page/cells-table.js';
import { campaignTone } from '../campaign/tone.js';
import { campaignAnswer, failuresByFrequency, failureTitle, kindsByFrequency } from '../campaign/words.js';
import { figuresList } from '../html/figures-list.js';
import { icon } from '../html/icon.js';
import { html, type Markup } from '../html/markup.js';
import { momentMarkup } from '../html/moment.js';
import { encodePath, fileAddress } from './address.js';
import { storeDocument } from './document.js';
import { sparkline } from './sparkline.js';

/** The current state of a campaign, for the page that follows it. */
export interface LiveView {
  /** Path of its folder, relative to the store. */
  readonly path: string;
  readonly name: string;
  readonly blob: Blob;
  readonly running?: Running;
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

function answer(blob: Blob, running: Running | undefined): string {
  if (!running) return campaignAnswer(blob);
  if (running.phase === 'failures') return 'All seeds have ended';
  const failures = Object.keys(blob.tally.failures).length;
  return failures === 0 ? 'Under way, no failure yet' : `Under way, ${pluralize(failures, 'failure')}`;
}

/** Returns how much of the campaign is done, from 0 to 1. */
function progress({ tally }: Blob, running: Running | undefined): number | undefined {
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
