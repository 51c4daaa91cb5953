import type { KeyStaleness, Staleness } from '../../../src/api/staleness.js';
import { formatCount, formatDuration, timeFormat } from '../../../src/base/format.js';
import { showKey } from '../../../src/history/describe.js';
import type { History } from '../../../src/history/operation.js';
import type { Explanation } from '../../../src/run/explanation.js';
import { failureRateOf, wilsonInterval } from '../../../src/search/causality/bisection.js';
import { explanationWords, turnsOf } from '../../model/causality.js';
import {
  boundsText,
  feltStaleness,
  isFresh,
  percent,
  predictionWords,
  stalenessFigures,
  type StaleShare,
  staleShares,
} from '../../model/staleness.js';
import { figuresList, sentenceMarkup } from '../base/components.js';
import { html, type Markup } from '../base/markup.js';

const WIDTH = 720;
const HEIGHT = 200;
const FRAME = { left: 44, right: 708, top: 12, bottom: 156 };

/**
 * Renders how stale reads were: numbers, the effect on clients, and what theory predicts. Nothing for histories without
 * this analysis.
 */
export function stalenessSection(staleness: Staleness | undefined): Markup | false {
  if (!staleness) return false;
  return html`<section id="staleness">
    <h2>Staleness</h2>
    ${figuresList(stalenessFigures(staleness).map(({ name, value, meaning }) => [name, value, meaning] as const))}
    <p class="lead">${feltStaleness(staleness).join(' ')}</p>
    ${!isFresh(staleness) && [diagram(staleness), keysTable(staleness)]}
    ${staleness.prediction && html`<p class="lead">${predictionWords(staleness)}</p>`}
  </section>`;
}

/** Draws a bar for each range of time since the newest acknowledgement, and a dot at the predicted value. */
function diagram(staleness: Staleness): Markup | false {
  const shares = staleShares(staleness);
  if (!shares.some(({ stale }) => stale > 0)) return false;
  const most = Math.max(...shares.flatMap(({ observed, predicted = 0 }) => [observed, predicted]));
  const top = [0.1, 0.25, 0.5].find((share) => share >= most) ?? 1;
  const y = (share: number): number => FRAME.bottom - (share / top) * (FRAME.bottom - FRAME.top);
  const step = (FRAME.right - FRAME.left) / shares.length;
  const isPredicted = staleness.prediction !== undefined;
  return html`<figure class="staleness">
    <svg
      viewBox="0 0 ${WIDTH} ${HEIGHT}"
      role="img"
      aria-label="Share of stale reads by the time since the newest write had been acknowledged"
    >
      ${[0, top / 2, top].map(
        (share) =>
          html`<line x1="${FRAME.left}" x2="${FRAME.right}" y1="${y(share)}" y2="${y(share)}" />
            <text class="height" x="${FRAME.left - 6}" y="${y(share) + 4}">${percent(share)}</text>`,
      )}
      ${shares.map((share, index) => bar(share, FRAME.left + index * step, step, y))}
    </svg>
    <figcaption>
      Share of stale reads by the time since the newest write had been
      acknowledged${isPredicted && ': bars are observed, dots predicted from latencies and quorums'}.
    </figcaption>
  </figure>`;
}

function bar(
  { after, reads, stale, observed, predicted }: StaleShare,
  x: number,
  step: number,
  y: (share: number) => number,
): Markup {
  const middle = x + step / 2;
  const words = `${after}: ${formatCount(stale)} of ${formatCount(reads)} reads stale (${percent(observed)})${predicted === undefined ? '' : `, predicted ${percent(predicted)}`}`;
  return html`<g>
    <title>${words}</title>
    <rect class="reach" x="${x}" y="${FRAME.top}" width="${step}" height="${FRAME.bottom - FRAME.top}" />
    <rect
      class="observed"
      x="${x + step * 0.15}"
      y="${y(observed)}"
      width="${step * 0.7}"
      height="${FRAME.bottom - y(observed)}"
    />
    ${predicted !== undefined && html`<circle class="predicted" cx="${middle}" cy="${y(predicted)}" r="4" />`}
    <text x="${middle}" y="${FRAME.bottom + 16}">${after}</text>
    <text class="reads" x="${middle}" y="${FRAME.bottom + 32}">${formatCount(reads)}</text>
  </g>`;
}

function keysTable({ keys, staleKeys }: Staleness): Markup | false {
  if (!keys.some(({ key }) => key !== undefined)) return false;
  return html`<h3>
      Stale keys${staleKeys > keys.length && `, the ${keys.length} worst of ${formatCount(staleKeys)}`}
    </h3>
    <div class="scroll" tabindex="0" role="group" aria-label="Stale keys">
      <table>
        <thead>
          <tr>
            <th>Key</th>
            <th>k</th>
            <th>Δ</th>
            <th>Γ</th>
          </tr>
        </thead>
        <tbody>
          ${keys.map(keyRow)}
        </tbody>
      </table>
    </div>`;
}

function keyRow({ key = '', k, deltaMs, gammaMs }: KeyStaleness): Markup {
  const duration = (ms: number): string => formatDuration(ms * 1e6);
  return html`<tr>
    <td>${showKey(key)}</td>
    <td>${boundsText(k)}</td>
    <td>${duration(deltaMs)}</td>
    <td>${duration(gammaMs)}</td>
  </tr>`;
}

const CURVE_HEIGHT = 210;
const CURVE_FRAME = { left: 44, right: 708, top: 24, bottom: 180 };

/** Renders from when on a failure was likely, with the share of forks that failed over time. */
export function explanationSection(explanation: Explanation, history: History): Markup {
  const { answer, details } = explanationWords(explanation, history);
  const [main] = turnsOf(explanation);
  return html`<section id="explanation">
    <h2>When was it too late?</h2>
    <p class="answer">${sentenceMarkup(answer)}</p>
    <p>
      ${details.map((detail) => html`${sentenceMarkup(detail)} `)}
      ${main !== undefined && html`<a href="#timeline" data-time="${main}">Show that moment in the timeline.</a>`}
    </p>
    ${curveChart(explanation)}
  </section>`;
}

/** Draws the share of failing forks over the time from which they went on, with the range in which it probably lies. */
function curveChart(explanation: Explanation): Markup {
  const { curve, forks } = explanation;
  const turns = turnsOf(explanation);
  const end = Math.max(1, curve.at(-1)?.at ?? 1);
  const x = (at: number): string =>
    (CURVE_FRAME.left + (at / end) * (CURVE_FRAME.right - CURVE_FRAME.left)).toFixed(1);
  const y = (share: number): string =>
    (CURVE_FRAME.bottom - share * (CURVE_FRAME.bottom - CURVE_FRAME.top)).toFixed(1);
  const [most, least] = [1, 0].map((side) =>
    curve.map((point) => `${x(point.at)},${y(wilsonInterval(point)[side] as number)}`),
  ) as [string[], string[]];
  const times = timeFormat([end, ...turns]);
  return html`<figure class="forks">
    <svg
      viewBox="0 0 ${WIDTH} ${CURVE_HEIGHT}"
      role="img"
      aria-label="Share of forks that fail, by the time from which on they differ from the run"
    >
      ${[0, 0.5, 1].map(
        (share) =>
          html`<line x1="${CURVE_FRAME.left}" x2="${CURVE_FRAME.right}" y1="${y(share)}" y2="${y(share)}" />
            <text class="height" x="${CURVE_FRAME.left - 6}" y="${Number(y(share)) + 4}"
              >${share * 100} %</text
            >`,
      )}
      <polygon class="sure" points="${[...most, ...least.reverse()].join(' ')}" />
      <polyline points="${curve.map((point) => `${x(point.at)},${y(failureRateOf(point))}`).join(' ')}" />
      ${curve.map(
        (point) =>
          html`<circle cx="${x(point.at)}" cy="${y(failureRateOf(point))}" r="2.5">
            <title>
              from ${times.instant(point.at)} on: ${formatCount(point.failed)} of ${formatCount(point.of)}
            </title>
          </circle>`,
      )}
      ${turns.map(
        (at, number) =>
          html`<g class="turn">
            <line x1="${x(at)}" x2="${x(at)}" y1="${CURVE_FRAME.top - 6}" y2="${CURVE_FRAME.bottom}" />
            ${number === 0 && html`<text x="${x(at)}" y="${CURVE_FRAME.top - 11}">${times.instant(at)}</text>`}
          </g>`,
      )}
      <text x="${CURVE_FRAME.left}" y="${CURVE_FRAME.bottom + 18}">0</text>
      <text class="height" x="${CURVE_FRAME.right}" y="${CURVE_FRAME.bottom + 18}">
        ${times.instant(end)}
      </text>
    </svg>
    <figcaption>
      Share of forks that fail like this run, by the moment at which they part from it; the band is where it
      lies with 95 % confidence. ${formatCount(forks)} forks were simulated.
    </figcaption>
  </figure>`;
}
