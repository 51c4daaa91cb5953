// Draws the shortest dependency cycle of an anomaly as a graph, with each edge labeled by its kind (ww, wr, rw, …).

import type { Anomaly, Reason } from '../../../src/api/anomaly.js';
import { Explainer } from '../../../src/api/explainer.js';
import { truncate } from '../../../src/base/escape.js';
import { actorOf, formatOperationLines } from '../../../src/history/describe.js';
import type { History } from '../../../src/history/operation.js';
import { dependencyMeanings, shortestCycle, transactionName } from '../../model/anomalies.js';
import { present } from '../../model/phrases.js';
import { fixedSvg, formatPoints, type Point, svgText } from '../base/chart.js';
import { list, scrollable } from '../base/components.js';
import { html, Markup, tag } from '../base/markup.js';
import { arrowHead, reasonClass } from './arrows.js';
import { labelWidth } from './frame.js';

const MAX_NODES = 8;
/** Maximum number of characters per line of a node. */
const MAX_LINE = 44;
const MIN_NODE_WIDTH = 190;
const LINE_HEIGHT = 18;

interface Size {
  readonly width: number;
  readonly height: number;
}

/** Draws the cycle among an anomaly's dependencies. Returns false if there is none, or if it is too long. */
export function cycleDiagram(anomaly: Anomaly, history: History): Markup | false {
  const cycle = shortestCycle(anomaly.relations);
  if (!cycle || cycle.length > MAX_NODES) return false;
  const explainer = new Explainer(anomaly, history);
  const labels = cycle.map(({ from }) => nodeLabel(from, explainer));
  const size = {
    width: Math.max(MIN_NODE_WIDTH, Math.ceil(Math.max(...labels.flat().map(labelWidth))) + 20),
    height: Math.max(...labels.map(({ length }) => length)) * LINE_HEIGHT + 10,
  };
  const isPair = cycle.length === 2;
  // The ellipse grows with the nodes, which leaves room for the edge labels.
  const radius = 70 + cycle.length * 32;
  const radiusX = isPair ? size.width / 2 + 80 : Math.round((radius * size.width) / MIN_NODE_WIDTH);
  const radiusY = isPair ? 0 : radius + size.height - 2 * LINE_HEIGHT;
  const [width, height] = [2 * radiusX + size.width + 60, Math.max(120, 2 * radiusY + size.height + 40)];
  const centerOf = (index: number): Point => {
    const angle = (index / cycle.length) * 2 * Math.PI - (isPair ? Math.PI : Math.PI / 2);
    return { x: width / 2 + radiusX * Math.cos(angle), y: height / 2 + radiusY * Math.sin(angle) };
  };
  const nodes = cycle.map(({ from }, index) => {
    const { x, y } = centerOf(index);
    const top = y - size.height / 2;
    const lines = labels[index]?.map((line, row) =>
      svgText(line, { x, y: top + (row + 1) * LINE_HEIGHT }, row === 0 ? 'actor' : undefined),
    );
    return tag(
      'a',
      { href: '#timeline', 'data-operation': from },
      tag('rect', { x: x - size.width / 2, y: top, ...size, rx: 8 }),
      lines,
    );
  });
  const edges = cycle.map(({ reason }, index) =>
    edge(centerOf(index), centerOf(index + 1), size, reason, isPair ? 44 : 0),
  );
  const legend = [...new Set(cycle.map(({ reason }) => reason))].map((reason) => [
    tag('strong', { class: reasonClass(reason) }, `A –${reason}→ B`),
    dependencyMeanings[reason],
  ]);
  return html`<figure class="cycle">
    ${scrollable('Dependency cycle', fixedSvg(width, height, {}, edges, nodes))}
    <figcaption>
      These dependencies form a cycle, so no order of the operations satisfies all of them.
      ${list('ul', 'symbols', legend)}
    </figcaption>
  </figure>`;
}

/** Returns the lines of a node: the transaction's name and client, followed by its steps. */
function nodeLabel(index: number, explainer: Explainer): string[] {
  const operation = explainer.operation(index);
  if (!operation) return [`operation ${index}`];
  const title = present([transactionName(explainer.anomaly, operation), actorOf(operation)]).join(' · ');
  const lines = [title, ...formatOperationLines(operation, { length: 16, keys: explainer.keys })];
  return lines.map((line) => (line.length > MAX_LINE ? `${truncate(line, MAX_LINE - 1)}…` : line));
}

/** Draws an edge between the borders of two nodes, as a quadratic curve whose control point is `bend` pixels aside. */
function edge(from: Point, to: Point, { width, height }: Size, reason: Reason, bend: number): Markup {
  const [dx, dy] = [to.x - from.x, to.y - from.y];
  const length = Math.hypot(dx, dy) || 1;
  const inset = Math.min(
    (width / 2 + 4) / Math.max(Math.abs(dx), 1e-9),
    (height / 2 + 4) / Math.max(Math.abs(dy), 1e-9),
  );
  const pointAt = (along: number, aside: number): Point => ({
    x: from.x + dx * along + (dy / length) * aside,
    y: from.y + dy * along - (dx / length) * aside,
  });
  const [start, control, end, label] = [
    pointAt(inset, 0),
    pointAt(0.5, bend),
    pointAt(1 - inset, 0),
    pointAt(0.5, bend / 2),
  ];
  return tag(
    'g',
    { class: reasonClass(reason) },
    tag('path', { d: `M${formatPoints(start)} Q${formatPoints(control, end)}` }),
    arrowHead(control, end, 9),
    svgText(reason, { x: label.x, y: label.y + 4 }),
  );
}
