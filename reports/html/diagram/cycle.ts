import type { Anomaly, Relation } from '../../../src/api/anomaly.js';
import { Explainer } from '../../../src/api/explainer.js';
import { truncate } from '../../../src/base/escape.js';
import { actorOf, formatOperationLines } from '../../../src/history/describe.js';
import type { History } from '../../../src/history/operation.js';
import { html, type Markup } from '../base/markup.js';
import { reasonClass } from './arrows.js';
import { CHARACTER } from './frame.js';

const MAX_NODES = 8;
/** Maximum number of characters of a line in a box. */
const MAX_LINE = 44;
/** Minimum width of a box, and height of a line, in pixels. */
const LEAST_WIDTH = 190;
const LINE_HEIGHT = 18;

/**
 * Draws the cycle among an anomaly's relations, with the reason on each edge: every operation would have to come before
 * the next, and the last before the first. Returns false where the relations contain no cycle.
 */
export function cycleDiagram(anomaly: Anomaly, history: History): Markup | false {
  const circle = shortestCircle(anomaly.relations);
  if (!circle || circle.length > MAX_NODES) return false;
  const explainer = new Explainer(anomaly, history);
  const labels = circle.map(({ from }) => labelOf(from, explainer));
  const box = boxAround(labels);
  const isPair = circle.length === 2;
  const radius = 70 + circle.length * 32;
  // The circle grows with its boxes, so that there is room for the reasons between them.
  const [across, down] = isPair
    ? [box.width / 2 + 80, 0]
    : [Math.round((radius * box.width) / LEAST_WIDTH), radius + box.height - 2 * LINE_HEIGHT];
  const [width, height] = [2 * across + box.width + 60, Math.max(120, 2 * down + box.height + 40)];
  const places = circle.map((_, index) => {
    const angle = (index / circle.length) * 2 * Math.PI - (isPair ? Math.PI : Math.PI / 2);
    return { ...box, x: width / 2 + across * Math.cos(angle), y: height / 2 + down * Math.sin(angle) };
  });
  const nodes = circle.map(({ from }, index) => {
    const { x, y } = places[index] as Place;
    const [who, ...lines] = labels[index] ?? [];
    const top = Math.round(y - box.height / 2);
    return html`<a href="#timeline" data-operation="${from}"
      ><rect
        x="${Math.round(x - box.width / 2)}"
        y="${top}"
        width="${box.width}"
        height="${box.height}"
        rx="8"
      /><text class="who" x="${Math.round(x)}" y="${top + LINE_HEIGHT}">${who}</text
      >${lines.map((line, row) => html`<text x="${Math.round(x)}" y="${top + (row + 2) * LINE_HEIGHT}">${line}</text>`)}</a
    >`;
  });
  const edges = circle.map(({ reason }, index) =>
    edge(places[index] as Place, places[(index + 1) % circle.length] as Place, reason, isPair),
  );
  return html`<figure class="cycle">
    <div class="scroll" tabindex="0" role="group" aria-label="The circle that the argument makes">
      <svg viewBox="0 0 ${width} ${height}" width="${width}" height="${height}">${edges} ${nodes}</svg>
    </div>
    <figcaption>
      Each of these would have to come before the next, all the way round: that cannot be.
    </figcaption>
  </figure>`;
}

/** Returns the lines of an operation's box: who invoked it, then what it did. */
function labelOf(index: number, explainer: Explainer): string[] {
  const operation = explainer.operation(index);
  if (!operation) return [`operation ${index}`];
  const lines = [
    actorOf(operation),
    ...formatOperationLines(operation, { length: 16, keys: explainer.keys }),
  ];
  return lines.map((line) => (line.length > MAX_LINE ? `${truncate(line, MAX_LINE - 1)}…` : line));
}

/** Returns the size of a box into which each of the labels fits. */
function boxAround(labels: readonly (readonly string[])[]): Size {
  const longest = Math.max(...labels.flat().map(({ length }) => length));
  return {
    width: Math.max(LEAST_WIDTH, Math.ceil(longest * CHARACTER) + 20),
    height: Math.max(...labels.map(({ length }) => length)) * LINE_HEIGHT + 10,
  };
}

interface Size {
  readonly width: number;
  readonly height: number;
}

/** A box and its centre. */
interface Place extends Size {
  readonly x: number;
  readonly y: number;
}

function edge(from: Place, to: Place, reason: Relation['reason'], bent: boolean): Markup {
  const [dx, dy] = [to.x - from.x, to.y - from.y];
  const length = Math.hypot(dx, dy) || 1;
  const leave = border(from, dx, dy);
  const arrive = border(to, -dx, -dy);
  const bend = bent ? 44 : 0;
  const middle = {
    x: (leave.x + arrive.x) / 2 - (dy / length) * -bend,
    y: (leave.y + arrive.y) / 2 + (dx / length) * -bend,
  };
  const angle = Math.atan2(arrive.y - middle.y, arrive.x - middle.x);
  const corner = (turn: number): string =>
    `${Math.round(arrive.x - 9 * Math.cos(angle + turn))},${Math.round(arrive.y - 9 * Math.sin(angle + turn))}`;
  const at = bent ? { x: middle.x, y: (middle.y + (leave.y + arrive.y) / 2) / 2 } : middle;
  return html`<g class="${reasonClass(reason)}"
    ><path
      d="M${Math.round(leave.x)},${Math.round(leave.y)} Q${Math.round(middle.x)},${Math.round(middle.y)} ${Math.round(arrive.x)},${Math.round(arrive.y)}"
    /><polygon points="${Math.round(arrive.x)},${Math.round(arrive.y)} ${corner(0.4)} ${corner(-0.4)}" /><text
      x="${Math.round(at.x)}"
      y="${Math.round(at.y + 4)}"
      >${reason}</text
    ></g
  >`;
}

/** Returns the point where a line from the centre of a box leaves it. */
function border({ x, y, width, height }: Place, dx: number, dy: number): Pick<Place, 'x' | 'y'> {
  const share = Math.min(
    (width / 2 + 4) / Math.max(Math.abs(dx), 1e-9),
    (height / 2 + 4) / Math.max(Math.abs(dy), 1e-9),
  );
  return { x: x + dx * share, y: y + dy * share };
}

/**
 * Returns the relations of the shortest cycle, each beginning where the one before it ends; undefined where there is
 * none.
 */
export function shortestCircle(relations: readonly Relation[]): readonly Relation[] | undefined {
  let best: readonly Relation[] | undefined;
  for (const first of relations) {
    const found = new Map<number, readonly Relation[]>([[first.to, [first]]]);
    for (const [at, path] of found) {
      if (at === first.from) {
        if (!best || path.length < best.length) best = path;
        break;
      }
      for (const next of relations) {
        if (next.from === at && !found.has(next.to)) found.set(next.to, [...path, next]);
      }
    }
  }
  return best;
}
