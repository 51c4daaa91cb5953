import { formatCount, timeFormat } from '../../src/base/format.js';
import type { History } from '../../src/history/operation.js';
import type { Explanation } from '../../src/search/causality/explanation.js';
import { likelyShare, shareOf } from '../../src/search/causality/rise.js';
import { html, type Markup } from '../html/markup.js';
import { sentenceMarkup } from '../run/page/anomalies-section.js';
import { turnsOf } from './turns.js';
import { explanationWords } from './words.js';

const WIDTH = 720;
const HEIGHT = 210;
const FRAME = { left: 44, right: 708, top: 24, bottom: 180 };

/** Renders from when on a failure was likely, with the share of futures that failed over time. */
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
    ${diagram(explanation)}
  </section>`;
}

/** Draws the share of failing futures over the time from which they went on, with the range in which it probably lies. */
function diagram(explanation: Explanation): Markup {
  const { curve, futures } = explanation;
  const turns = turnsOf(explanation);
  const end = Math.max(1, curve.at(-1)?.at ?? 1);
  const x = (at: number): string => (FRAME.left + (at / end) * (FRAME.right - FRAME.left)).toFixed(1);
  const y = (share: number): string => (FRAME.bottom - share * (FRAME.bottom - FRAME.top)).toFixed(1);
  const [most, least] = [1, 0].map((side) =>
    curve.map((point) => `${x(point.at)},${y(likelyShare(point)[side] as number)}`),
  ) as [string[], string[]];
  const times = timeFormat([end, ...turns]);
  return html`<figure class="futures">
    <svg
      viewBox="0 0 ${WIDTH} ${HEIGHT}"
      role="img"
      aria-label="Share of futures that fail, by the time from which on they differ from the run"
    >
      ${[0, 0.5, 1].map(
        (share) =>
          html`<line x1="${FRAME.left}" x2="${FRAME.right}" y1="${y(share)}" y2="${y(share)}" />
            <text class="height" x="${FRAME.left - 6}" y="${Number(y(share)) + 4}">${share * 100} %</text>`,
      )}
      <polygon class="sure" points="${[...most, ...least.reverse()].join(' ')}" />
      <polyline points="${curve.map((point) => `${x(point.at)},${y(shareOf(point))}`).join(' ')}" />
      ${curve.map(
        (point) =>
          html`<circle cx="${x(point.at)}" cy="${y(shareOf(point))}" r="2.5">
            <title>
              from ${times.instant(point.at)} on: ${formatCount(point.failed)} of ${formatCount(point.of)}
            </title>
          </circle>`,
      )}
      ${turns.map(
        (at, number) =>
          html`<g class="turn">
            <line x1="${x(at)}" x2="${x(at)}" y1="${FRAME.top - 6}" y2="${FRAME.bottom}" />
            ${number === 0 && html`<text x="${x(at)}" y="${FRAME.top - 11}">${times.instant(at)}</text>`}
          </g>`,
      )}
      <text x="${FRAME.left}" y="${FRAME.bottom + 18}">0</text>
      <text class="height" x="${FRAME.right}" y="${FRAME.bottom + 18}">${times.instant(end)}</text>
    </svg>
    <figcaption>
      Share of futures that fail like this run, by the moment at which they part from it; the band is where it
      lies with 95 % confidence. ${formatCount(futures)} futures were simulated.
    </figcaption>
  </figure>`;
}
