// The sections of a run's report that chart a percentage: stale reads, and the failure rate of forks.

import type { Staleness } from '../../../src/api/staleness.js';
import { formatCount, timeFormat } from '../../../src/base/format.js';
import { showKey } from '../../../src/history/describe.js';
import type { History } from '../../../src/history/operation.js';
import type { Explanation } from '../../../src/run/explanation.js';
import { failureRateOf, wilsonInterval } from '../../../src/search/causality/bisection.js';
import { describeCausality, turningPoints } from '../../model/causality.js';
import { formatMs, outOf, percent } from '../../model/phrases.js';
import {
  describePrediction,
  describeStaleReads,
  formatBounds,
  isFresh,
  stalenessBuckets,
  stalenessMeasures,
} from '../../model/staleness.js';
import {
  chart,
  formatPoints,
  horizontalLine,
  type PlotArea,
  type Point,
  svgText,
  tooltip,
} from '../base/chart.js';
import { paragraph, section, sentenceMarkup, stats, table, timeLink } from '../base/components.js';
import { type Content, Markup, tag } from '../base/markup.js';

const WIDTH = 720;
const HEIGHT = 214;
const AREA: PlotArea = { left: 44, right: 708, top: 24, bottom: 176 };
/** Narrower bars are labeled with their upper bound only, so that labels do not overlap. */
const MIN_RANGE_LABEL_WIDTH = 76;

/** Renders a chart whose y axis runs from 0 to `max`. `draw` receives the function that maps a fraction to y. */
function percentChart(
  label: string,
  caption: string,
  max: number,
  draw: (y: (fraction: number) => number) => Content,
): Markup {
  const y = (fraction: number): number => AREA.bottom - (fraction / max) * (AREA.bottom - AREA.top);
  const grid = [0, max / 2, max].map((fraction) => [
    horizontalLine(AREA, y(fraction)),
    svgText(percent(fraction), { x: AREA.left - 6, y: y(fraction) + 4 }, 'end'),
  ]);
  return tag(
    'figure',
    { class: 'chart' },
    chart(label, WIDTH, HEIGHT, grid, draw(y)),
    tag('figcaption', {}, `${label}. ${caption}`),
  );
}

/** Renders how stale the reads were, and compares that with the prediction. Returns false if it was not measured. */
export function stalenessSection(staleness: Staleness | undefined): Markup | false {
  if (!staleness) return false;
  return section(
    'staleness',
    'Staleness',
    stats(stalenessMeasures(staleness)),
    paragraph(describeStaleReads(staleness).join(' '), 'lead'),
    !isFresh(staleness) && [visibilityChart(staleness), staleKeysTable(staleness)],
    paragraph(describePrediction(staleness), 'lead'),
  );
}

function visibilityChart(staleness: Staleness): Content {
  const buckets = stalenessBuckets(staleness);
  if (!buckets.some(({ stale }) => stale > 0)) return false;
  const highest = Math.max(...buckets.flatMap(({ observed, predicted = 0 }) => [observed, predicted]));
  const max = [0.1, 0.25, 0.5].find((candidate) => candidate >= highest) ?? 1;
  const width = (AREA.right - AREA.left) / buckets.length;
  const caption = staleness.prediction
    ? 'Bars are observed; dots are predicted from the latencies and quorums.'
    : '';
  return percentChart('Stale reads by time since the latest acknowledged write', caption, max, (y) =>
    buckets.map(({ after, toMs, reads, stale, observed, predicted }, index) => {
      const x = AREA.left + (index + 0.5) * width;
      const prediction = predicted === undefined ? '' : `, predicted ${percent(predicted)}`;
      const label = width < MIN_RANGE_LABEL_WIDTH ? `≤ ${formatMs(toMs)}` : after;
      return tag(
        'g',
        {},
        tooltip(`${after}: ${outOf(stale, reads)} reads stale (${percent(observed)})${prediction}`),
        tag('rect', { class: 'hit', x: x - width / 2, y: AREA.top, width, height: AREA.bottom - AREA.top }),
        tag('rect', {
          class: 'observed',
          x: x - width * 0.35,
          y: y(observed),
          width: width * 0.7,
          height: AREA.bottom - y(observed),
        }),
        predicted !== undefined && tag('circle', { class: 'predicted', cx: x, cy: y(predicted), r: 4 }),
        svgText(label, { x, y: AREA.bottom + 16 }),
        svgText(formatCount(reads), { x, y: AREA.bottom + 32 }, 'reads'),
      );
    }),
  );
}

function staleKeysTable({ keys, staleKeys }: Staleness): Content {
  if (keys.every(({ key }) => key === undefined)) return false;
  const rows = keys.map(({ key = '', k, deltaMs, gammaMs }) => [
    showKey(key),
    formatBounds(k),
    formatMs(deltaMs),
    formatMs(gammaMs),
  ]);
  const scope = staleKeys > keys.length && `, the ${keys.length} worst of ${formatCount(staleKeys)}`;
  return [tag('h3', {}, 'Stale keys', scope), table('Stale keys', ['Key', 'k', 'Δ', 'Γ'], rows)];
}

/** Renders when a failure became likely, with the failure rate of forks over time. */
export function causalitySection(explanation: Explanation, history: History): Markup {
  const { conclusion, details } = describeCausality(explanation, history);
  const [main] = turningPoints(explanation);
  return section(
    'explanation',
    'When did the failure become likely?',
    paragraph(sentenceMarkup(conclusion), 'conclusion'),
    paragraph([
      details.map((detail) => [sentenceMarkup(detail), ' ']),
      main !== undefined && timeLink(main, 'Show in timeline'),
    ]),
    failureRateChart(explanation),
  );
}

function failureRateChart(explanation: Explanation): Markup {
  const { curve, forks } = explanation;
  const turns = turningPoints(explanation);
  const end = Math.max(1, curve.at(-1)?.at ?? 1);
  const x = (time: number): number => AREA.left + (time / end) * (AREA.right - AREA.left);
  const { instant } = timeFormat([end, ...turns]);
  const caption = `The band is the 95% confidence interval. ${formatCount(forks)} forks were simulated.`;
  return percentChart(
    'Forks that fail like this run, by the time at which they diverge from it',
    caption,
    1,
    (y) => {
      const bound = (side: 0 | 1): Point[] =>
        curve.map((point) => ({ x: x(point.at), y: y(wilsonInterval(point)[side]) }));
      return [
        tag('polygon', { class: 'confidence', points: formatPoints(...bound(1), ...bound(0).reverse()) }),
        tag('polyline', {
          points: formatPoints(...curve.map((point) => ({ x: x(point.at), y: y(failureRateOf(point)) }))),
        }),
        curve.map((point) => {
          const title = tooltip(`forks at ${instant(point.at)}: ${outOf(point.failed, point.of)} failed`);
          return tag('circle', { cx: x(point.at), cy: y(failureRateOf(point)), r: 2.5 }, title);
        }),
        turns.map((time, index) => [
          tag('line', { class: 'marker', x1: x(time), x2: x(time), y1: AREA.top - 6, y2: AREA.bottom }),
          index === 0 && svgText(instant(time), { x: x(time), y: AREA.top - 11 }, 'marker'),
        ]),
        svgText('0', { x: AREA.left, y: AREA.bottom + 18 }),
        svgText(instant(end), { x: AREA.right, y: AREA.bottom + 18 }, 'end'),
      ];
    },
  );
}
