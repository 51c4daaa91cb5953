import type { Anomaly, AnomalyKind } from '../../../src/api/anomaly.js';
import { Explainer } from '../../../src/api/explainer.js';
import { truncate } from '../../../src/base/escape.js';
import type { TimeFormat } from '../../../src/base/format.js';
import { actorOf, formatKeyValue, formatOperation, operationLine } from '../../../src/history/describe.js';
import type { Value } from '../../../src/history/event.js';
import type { History, Operation } from '../../../src/history/operation.js';
import { type IntervalLayout, layoutIntervals } from '../../diagram/interval-layout.js';
import { type LongestOrder, longestOrder } from '../../diagram/longest-order.js';
import { html, type Markup } from '../base/markup.js';
import { columns, round } from './frame.js';

const kinds: ReadonlySet<AnomalyKind> = new Set(['stale-read', 'new-old-inversion', 'non-linearizable']);

/** Renders how far the operations of a history that is not linearizable fit into one order, and where they do not. */
export function linearizationMarkup(anomaly: Anomaly, history: History): Markup | false {
  if (!kinds.has(anomaly.kind)) return false;
  const explainer = new Explainer(anomaly, history);
  const longest = longestOrder(explainer.operations.map((operation) => ofOneKey(operation, anomaly.key)));
  if (!longest) return false;
  const { order, holds, stuck } = longest;
  const now = formatKeyValue(anomaly.key, holds, 24);
  return html`<div class="linearization">
    <h4>As far as one order can go</h4>
    <div class="scroll" tabindex="0" role="group" aria-label="Picture of the longest order">
      ${linearizationDiagram(longest, explainer.times)}
    </div>
    <ol>
      ${order.map((operation) => html`<li>${operationLink(operation)}</li>`)}
      ${stuck.map(
        (operation) =>
          html`<li class="stuck">
            ${operationLink(operation)} cannot come next: the register holds <bdi class="value">${now}</bdi>
          </li>`,
      )}
    </ol>
  </div>`;
}

/** Returns a read of several keys as a read of this one. */
function ofOneKey(operation: Operation, key: string | undefined): Operation {
  const { f, output } = operation;
  if (f !== 'multi-read' || key === undefined) return operation;
  if (typeof output !== 'object' || output === null || Array.isArray(output)) return operation;
  const values = output as { readonly [name: string]: Value };
  return { ...operation, f: 'read', key, output: values[key] ?? null };
}

function operationLink(operation: Operation): Markup {
  return html`${actorOf(operation)}
    <a class="value" href="#timeline" data-operation="${operation.index}"
      ><bdi>${truncate(formatOperation(operation, { length: 24 }), 60)}</bdi></a
    >`;
}

/** Width in pixels of a character of a name, and of a label. */
const NAME = 7.3;
const LABEL = 6.7;
const ROW = 46;
const BAR = 14;
const RADIUS = 8;
/** Distance in pixels from one point to the next, where there is room. */
const GAP = 2 * RADIUS + 4;
const EDGE = RADIUS + 1;

/**
 * Draws the longest possible order as a line through the operations: each takes effect at its number, within its bar. A
 * cross marks where the next one would have to take effect.
 */
export function linearizationDiagram({ order, stuck }: LongestOrder, times: TimeFormat): Markup {
  const operations = [...new Set([...order, ...stuck])].sort((a, b) => a.index - b.index);
  const rows = [...new Set(operations.map(actorOf))];
  const labelOf = (operation: Operation): string => truncate(formatOperation(operation, { length: 16 }), 40);
  const layout = layoutIntervals(operations, {
    widthOf: (operation) => Math.max(columns(labelOf(operation)) * LABEL, 4 * EDGE),
    gapOf: () => 26,
    rowOf: actorOf,
  });
  const gutter = Math.max(...rows.map(columns)) * NAME + 22;
  const middle = (operation: Operation): number => (rows.indexOf(actorOf(operation)) + 0.5) * ROW + 6;
  const places = pointsOf(order, layout).map((x, index) => ({
    x: gutter + x,
    y: middle(order[index] as Operation),
  }));
  const last = places.at(-1);
  const crosses = stuck.map((operation) => {
    const { start = 0, end = 0 } =
      layout.intervals.find((interval) => interval.operation === operation) ?? {};
    const x = Math.max((last?.x ?? 0) + GAP, gutter + start + EDGE);
    return { x: Math.min(x, gutter + end - EDGE), y: middle(operation) };
  });
  const width = gutter + layout.width + 20;
  const height = rows.length * ROW + 8;
  return html`<svg
    class="figure order"
    viewBox="0 0 ${round(width)} ${height}"
    width="${round(width)}"
    height="${height}"
    role="img"
    aria-label="${`The longest order: ${order.map((one) => `${actorOf(one)} ${labelOf(one)}`).join(', then ')}; then it is stuck.`.slice(0, 600)}"
  >
    ${rows.map((who, index) => html`<text class="who" x="${round(gutter - 16)}" y="${(index + 0.5) * ROW + 10}" text-anchor="end">${who}</text>`)}
    <polyline points="${places.map(({ x, y }) => `${round(x)},${y}`).join(' ')}" />
    ${layout.intervals.map(({ operation, start, end }) => {
      const isStuck = stuck.includes(operation);
      return html`<g class="span${isStuck && ' stuck'}" data-operation="${operation.index}"
        ><title>${operationLine(operation, times)}</title
        ><text x="${round(gutter + start)}" y="${middle(operation) - BAR / 2 - 4}">${labelOf(operation)}</text
        ><rect
          x="${round(gutter + start)}"
          y="${middle(operation) - BAR / 2}"
          width="${round(end - start)}"
          height="${BAR}"
          rx="4"
      /></g>`;
    })}
    ${crosses.map(({ x, y }) => html`${last && html`<path class="way" d="M${round(last.x)},${last.y} L${round(x)},${y}" />`}<path class="cross" d="M${round(x - 5)},${y - 5} l10,10 m0,-10 l-10,10" />`)}
    ${places.map(({ x, y }, index) => html`<circle cx="${round(x)}" cy="${y}" r="${RADIUS}" /><text class="number" x="${round(x)}" y="${y + 3.5}" text-anchor="middle">${index + 1}</text>`)}
  </svg>`;
}

/** Returns the point at which each operation takes effect: within its bar, and after the one before. */
function pointsOf(order: readonly Operation[], { intervals }: IntervalLayout): number[] {
  const bars = order.map((operation) => {
    const { start, end } = intervals.find((interval) => interval.operation === operation) ?? {
      start: 0,
      end: 0,
    };
    return { first: start + EDGE, last: end - EDGE };
  });
  const latest: number[] = [];
  let next = Infinity;
  for (const { last } of bars.toReversed()) {
    next = Math.min(last, next - 1);
    latest.unshift(next);
  }
  let before = -Infinity;
  return bars.map(
    ({ first }, index) => (before = Math.min(Math.max(before + GAP, first), latest[index] as number)),
  );
}
