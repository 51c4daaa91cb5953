import type { Anomaly, Reason } from '../../src/api/checker.js';
import { truncate } from '../../src/base/escape.js';
import { actorOf, operationLine } from '../../src/history/describe-operation.js';
import type { Operation } from '../../src/history/operation.js';
import { html, type Markup } from '../html/markup.js';
import { type Arrow, arrowAlong, placeBadges } from './arrows.js';
import { type BarLook, operationClass } from './bars.js';
import { CHARACTER } from './character-width.js';
import { arrowMarkup, badgeMarkup } from './relations.js';

/** Width in pixels, that of an anomaly's text on a phone. */
const WIDTH = 324;
/** Room for the arrows at the right. */
const ARROWS = 62;
/** Distance of a client's bars from those of the next one, where there are few clients. */
const LANE = 18;
/** Maximum width of all bars together. */
const LANES = 90;
const BAR = 10;
/** Minimum distance from one operation's words to the next. */
const WORDS = 42;
/** Minimum distance from one time to the next. */
const MOMENT = 10;

/** The vertical position of an operation. */
interface Stretch {
  readonly from: number;
  readonly to: number;
}

/**
 * Draws the operations of an anomaly for a narrow screen. Time runs down, in order but not to scale; each operation is a bar
 * in the lane of its client, with its words beside it, and arrows at the right connect those that contradict each other.
 * @param looks appearance of each operation, in the same order
 */
export function narrowDiagram(
  { relations }: Anomaly,
  operations: readonly Operation[],
  looks: readonly BarLook[],
): Markup {
  const { places, height } = placesOf(operations);
  const actors = [...new Set(operations.map(actorOf))];
  const lane = Math.min(LANE, LANES / actors.length);
  const left = lane * actors.length + 12;
  const longest = Math.floor((WIDTH - ARROWS - left) / CHARACTER);
  const ranks = new Map(operations.map(({ index }, rank) => [index, rank]));
  const arrows = placeBadges(
    relations.flatMap(({ from, to, reason }, index) => {
      const [a, b] = [places.get(from), places.get(to)];
      const step = Math.max(ranks.get(from) ?? 0, ranks.get(to) ?? 0);
      return a && b ? [{ ...arcBetween(index, relations.length, a.from, b.from, reason), step }] : [];
    }),
    [],
  );
  return html`<svg
    class="figure down"
    viewBox="0 0 ${WIDTH} ${height}"
    width="${WIDTH}"
    height="${height}"
    role="group"
    aria-label="The operations of this anomaly, one below the other"
  >
    ${operations.map((operation, rank) => {
      const { label, isWrong, href, times } = looks[rank] as BarLook;
      const { from, to } = places.get(operation.index) as Stretch;
      const role = operation.type === 'ok' ? operationClass(operation.f) : operation.type;
      const x = actors.indexOf(actorOf(operation)) * lane + 2;
      return html`<a
        class="bar ${role}${isWrong && ' wrong'}"
        ${href !== null && html`href="${href}"`}
        data-operation="${operation.index}"
        data-step="${rank}"
        ><title>${operationLine(operation, times)}</title
        ><line class="row" x1="${x + BAR}" y1="${from + 7}" x2="${left - 4}" y2="${from + 7}" /><rect
          x="${x}"
          y="${from}"
          width="${Math.min(BAR, lane - 2)}"
          height="${to - from}"
          rx="4"
        /><text x="${left}" y="${from + 11}">${truncate(label, longest)}</text
        ><text class="who" x="${left}" y="${from + 26}"
          >${truncate(`${actorOf(operation)}, ${times.instant(operation.invokedAt)}`, longest)}</text
        ></a
      >`;
    })}
    ${arrows.map(arrowMarkup)} ${arrows.map(badgeMarkup)}
  </svg>`;
}

function placesOf(operations: readonly Operation[]): {
  readonly places: ReadonlyMap<number, Stretch>;
  readonly height: number;
} {
  const moments = operations
    .flatMap(({ index, completedIndex }) => [
      { index, order: index, isEnd: false },
      { index, order: completedIndex, isEnd: true },
    ])
    .sort((a, b) => a.order - b.order);
  const places = new Map<number, Stretch>();
  let [at, words] = [-MOMENT + 4, 4 - WORDS];
  for (const { index, isEnd } of moments) {
    at += MOMENT;
    const from = places.get(index)?.from;
    if (isEnd && from !== undefined) {
      at = Math.max(at, from + 2 * MOMENT);
      places.set(index, { from, to: at });
    } else {
      at = words = Math.max(at, words + WORDS);
      places.set(index, { from: at, to: at });
    }
  }
  return { places, height: Math.max(at, words + WORDS - MOMENT) + 4 };
}

/** Returns an arrow from one operation's words to another's, the later ones further out. */
function arcBetween(at: number, count: number, from: number, to: number, reason: Reason): Arrow {
  const x = WIDTH - ARROWS + 4;
  const reach = x + 24 + (38 * at) / Math.max(1, count - 1);
  const [start, end] = [
    { x, y: from + 7 + at * 2 },
    { x, y: to + 7 + at * 2 },
  ];
  return arrowAlong(at + 1, reason, [start, { x: reach, y: start.y }, { x: reach, y: end.y }, end]);
}
