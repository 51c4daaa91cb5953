// Draws the longest partial linearization of a nonlinearizable history, in the style of Porcupine's visualizer.

import type { AnomalyKind } from '../../../src/api/anomaly.js';
import { Explainer } from '../../../src/api/explainer.js';
import { truncate } from '../../../src/base/escape.js';
import type { TimeFormat } from '../../../src/base/format.js';
import { valuePart } from '../../../src/base/sentence.js';
import { actorOf, formatKeyValue, formatOperation, operationLine } from '../../../src/history/describe.js';
import { isMap } from '../../../src/history/event.js';
import type { Operation } from '../../../src/history/operation.js';
import { layoutIntervals } from '../../diagram/interval-layout.js';
import { type Linearization, longestLinearization } from '../../diagram/linearization.js';
import { fixedSvg, formatPoints, type Point, svgText, tooltip } from '../base/chart.js';
import { operationLink, scrollable, sentenceMarkup } from '../base/components.js';
import { classes, type Content, html, Markup, tag } from '../base/markup.js';
import { labelWidth } from './frame.js';
import { cross } from './replicas.js';

const ROW_HEIGHT = 46;
const BAR_HEIGHT = 14;
const RADIUS = 8;
/** Preferred distance between linearization points, and their minimum distance from the ends of a bar. */
const SPACING = 2 * RADIUS + 4;
const INSET = RADIUS + 1;

const linearizabilityAnomalies: ReadonlySet<AnomalyKind> = new Set([
  'stale-read',
  'new-old-inversion',
  'non-linearizable',
]);

/** Shows how many operations of an anomaly can be linearized, and which ones cannot come next. */
export function linearizationMarkup(explainer: Explainer): Content {
  const { kind, key } = explainer.anomaly;
  if (!linearizabilityAnomalies.has(kind)) return false;
  const longest = longestLinearization(explainer.operations.map((operation) => projectOnto(key, operation)));
  if (!longest) return false;
  const describe = (operation: Operation): Markup =>
    html`${actorOf(operation)}
    ${operationLink(operation.index, truncate(formatOperation(operation, { length: 24 }), 60))}`;
  const state = sentenceMarkup([valuePart(formatKeyValue(key, longest.value, 24))]);
  return html`<div class="linearization">
    <h4>Longest partial linearization</h4>
    ${scrollable('Diagram of the linearization', linearizationDiagram(longest, explainer.times))}
    <ol>
      ${longest.order.map((operation) => tag('li', {}, describe(operation)))}
      ${longest.stuck.map((operation) => tag('li', { class: 'stuck' }, describe(operation), ' cannot come next, because the state is ', state))}
    </ol>
  </div>`;
}

/** Converts a read of several keys to a read of one of them. */
function projectOnto(key: string | undefined, operation: Operation): Operation {
  const { f, output } = operation;
  if (f !== 'multi-read' || key === undefined || !isMap(output)) return operation;
  return { ...operation, f: 'read', key, output: output[key] ?? null };
}

/** Draws a line through the numbered linearization points, and a cross on each operation that cannot come next. */
export function linearizationDiagram({ order, stuck }: Linearization, times: TimeFormat): Markup {
  const operations = [...new Set([...order, ...stuck])].sort((a, b) => a.index - b.index);
  const rows = [...new Set(operations.map(actorOf))];
  const labelOf = (operation: Operation): string => truncate(formatOperation(operation, { length: 16 }), 40);
  const layout = layoutIntervals(operations, {
    widthOf: (operation) => Math.max(labelWidth(labelOf(operation)), 4 * INSET),
    gapOf: () => 26,
    rowOf: actorOf,
  });
  const gutter = Math.max(...rows.map(labelWidth)) + 22;
  const rowY = (row: string): number => (rows.indexOf(row) + 0.5) * ROW_HEIGHT + 6;
  const barOf = (operation: Operation): Bar => {
    const { start = 0, end = 0 } =
      layout.intervals.find((interval) => interval.operation === operation) ?? {};
    return { left: gutter + start, right: gutter + end, y: rowY(actorOf(operation)) };
  };
  const points = linearizationPoints(order.map(barOf));
  const last = points.at(-1);
  const spans = operations.map((operation) => {
    const { left, right, y } = barOf(operation);
    return tag(
      'g',
      { class: classes('span', stuck.includes(operation) && 'stuck'), 'data-operation': operation.index },
      tooltip(operationLine(operation, times)),
      svgText(labelOf(operation), { x: left, y: y - BAR_HEIGHT / 2 - 4 }),
      tag('rect', { x: left, y: y - BAR_HEIGHT / 2, width: right - left, height: BAR_HEIGHT, rx: 4 }),
    );
  });
  const deadEnds = stuck.map(barOf).map(({ left, right, y }) => {
    const point = { x: Math.min(Math.max((last?.x ?? 0) + SPACING, left + INSET), right - INSET), y };
    return [
      last && tag('path', { class: 'dead-end', d: `M${formatPoints(last)} L${formatPoints(point)}` }),
      cross(point, 5),
    ];
  });
  const summary = order.map((operation) => `${actorOf(operation)} ${labelOf(operation)}`).join(', then ');
  return fixedSvg(
    gutter + layout.width + 20,
    rows.length * ROW_HEIGHT + 8,
    {
      class: 'diagram order',
      role: 'img',
      'aria-label': truncate(`Longest partial linearization: ${summary}.`, 600),
    },
    rows.map((row) => svgText(row, { x: gutter - 16, y: rowY(row) + 4 }, 'actor end')),
    tag('polyline', { points: formatPoints(...points) }),
    spans,
    deadEnds,
    points.map(({ x, y }, index) => [
      tag('circle', { cx: x, cy: y, r: RADIUS }),
      svgText(index + 1, { x, y: y + 3.5 }, 'number'),
    ]),
  );
}

interface Bar {
  readonly left: number;
  readonly right: number;
  readonly y: number;
}

/** Places each linearization point inside its bar, after the previous point and early enough for all later ones. */
function linearizationPoints(bars: readonly Bar[]): Point[] {
  let x = -Infinity;
  return bars.map(({ left, y }, index) => {
    const latest = Math.min(...bars.slice(index).map(({ right }, offset) => right - INSET - offset));
    x = Math.min(Math.max(x + SPACING, left + INSET), latest);
    return { x, y };
  });
}
