// Draws the dependencies of an anomaly as numbered arrows along cubic Bézier curves.

import type { Reason } from '../../../src/api/anomaly.js';
import { formatPoints, type PlotArea, type Point, svgText, tooltip } from '../base/chart.js';
import { Markup, tag } from '../base/markup.js';

type Curve = readonly [start: Point, firstControl: Point, secondControl: Point, end: Point];

/** The bounding box of an operation's bar. */
export type Box = PlotArea;

/** A dependency between two operations, drawn as an arrow. */
export interface Arrow {
  /** Number of the dependency in the explanation. */
  readonly number: number;
  readonly reason: Reason;
  readonly curve: Curve;
  /** Position of the number. */
  readonly badge: Point;
}

/** Minimum distance of a badge from another badge and from a bar, in pixels. */
const BADGE_DISTANCE = 19;
const BADGE_MARGIN = 5;
/** Candidate positions of a badge along its curve, best first. */
const BADGE_POSITIONS = [0.5, 0.42, 0.58, 0.34, 0.66, 0.26, 0.74, 0.18, 0.82, 0.1, 0.9];

/** Where each kind of arrow leaves and enters a bar, as a fraction of its width. This keeps parallel arrows apart. */
const ports: Readonly<Record<Reason, readonly [leave: number, enter: number]>> = {
  wr: [0.7, 0.25],
  rw: [0.5, 0.5],
  ww: [0.6, 0.4],
  'real time': [0.95, 0.1],
  'session order': [0.85, 0.15],
  'same read': [0.3, 0.3],
};

/** Returns the class that styles a kind of dependency. */
export const reasonClass = (reason: Reason): string => reason.replaceAll(' ', '-');

/** Returns an arrow along a curve, with its number in the middle. */
export const arrowAlong = (number: number, reason: Reason, curve: Curve): Arrow => ({
  number,
  reason,
  curve,
  badge: pointOn(curve, 0.5),
});

/** Returns an arrow from one bar to another. */
export function arrowBetween(number: number, from: Box, to: Box, reason: Reason): Arrow {
  return arrowAlong(number, reason, (from.top === to.top ? withinRow : acrossRows)(from, to, reason));
}

/** Connects two bars of one row: with a straight line if it points forward in time, and otherwise with an arc. */
function withinRow(from: Box, to: Box, reason: Reason): Curve {
  if (from.right <= to.left && (reason === 'session order' || reason === 'real time')) {
    const start = { x: from.right, y: middleOf(from) };
    const end = { x: to.left - 1, y: start.y };
    return [start, start, end, end];
  }
  const isAbove = reason === 'rw';
  const edge = isAbove ? from.top : from.bottom;
  const apex = edge + (isAbove ? -26 : 26);
  const start = { x: along(from, isAbove ? 0.35 : 0.6), y: edge };
  const end = { x: along(to, isAbove ? 0.65 : 0.4), y: edge };
  return [start, { x: start.x, y: apex }, { x: end.x, y: apex }, end];
}

function acrossRows(from: Box, to: Box, reason: Reason): Curve {
  if (reason === 'real time' && from.right <= to.left) {
    const start = { x: from.right, y: middleOf(from) };
    const end = { x: to.left - 1, y: middleOf(to) };
    const bend = Math.max(14, (end.x - start.x) / 2);
    return [start, { x: start.x + bend, y: start.y }, { x: end.x - bend, y: end.y }, end];
  }
  const isDown = to.top > from.top;
  const [leave, enter] = ports[reason];
  const start = { x: along(from, leave), y: isDown ? from.bottom : from.top };
  const end = { x: along(to, enter), y: isDown ? to.top : to.bottom };
  const bend = ((end.y - start.y) * 2) / 3;
  return [start, { x: start.x, y: start.y + bend }, { x: end.x, y: end.y - bend }, end];
}

const middleOf = ({ top, bottom }: Box): number => (top + bottom) / 2;
const along = ({ left, right }: Box, fraction: number): number => left + (right - left) * fraction;

function pointOn([a, b, c, d]: Curve, t: number): Point {
  const [p, q, r, s] = [(1 - t) ** 3, 3 * (1 - t) ** 2 * t, 3 * (1 - t) * t ** 2, t ** 3];
  return { x: p * a.x + q * b.x + r * c.x + s * d.x, y: p * a.y + q * b.y + r * c.y + s * d.y };
}

/** Moves each badge along its arrow until it covers neither an earlier badge nor a bar. */
export function placeBadges(arrows: readonly Arrow[], boxes: readonly Box[]): Arrow[] {
  const placed: Arrow[] = [];
  const isFree = ({ x, y }: Point): boolean =>
    placed.every(({ badge }) => Math.hypot(badge.x - x, badge.y - y) >= BADGE_DISTANCE) &&
    boxes.every(
      ({ left, right, top, bottom }) => Math.max(left - x, x - right, top - y, y - bottom) >= BADGE_MARGIN,
    );
  for (const arrow of arrows) {
    const candidates = BADGE_POSITIONS.map((t) => pointOn(arrow.curve, t));
    placed.push({ ...arrow, badge: candidates.find(isFree) ?? arrow.badge });
  }
  return placed;
}

/** Draws an arrowhead at the end of a line that comes from `from`. */
export function arrowHead(from: Point, tip: Point, length: number, className?: string): Markup {
  const angle = Math.atan2(tip.y - from.y, tip.x - from.x);
  const corner = (turn: number): Point => ({
    x: tip.x - length * Math.cos(angle + turn),
    y: tip.y - length * Math.sin(angle + turn),
  });
  return tag('polygon', { class: className, points: formatPoints(tip, corner(0.4), corner(-0.4)) });
}

/** Draws the line and head of an arrow, which appear in the given playback step. */
export function arrowMarkup({ curve: [start, ...rest], reason }: Arrow, step: number): Markup {
  const name = reasonClass(reason);
  const line = tag('path', {
    class: `arrow ${name}`,
    d: `M${formatPoints(start)} C${formatPoints(...rest)}`,
  });
  return tag('g', { 'data-step': step }, line, arrowHead(rest[1], rest[2], 8, `head ${name}`));
}

/** Draws the number of an arrow. */
export function badgeMarkup({ number, badge: { x, y }, reason }: Arrow, step: number): Markup {
  const shapes = [tooltip(reason), tag('circle', { cx: x, cy: y, r: 8 }), svgText(number, { x, y: y + 3.5 })];
  return tag('g', { class: `badge ${reasonClass(reason)}`, 'data-step': step }, shapes);
}
