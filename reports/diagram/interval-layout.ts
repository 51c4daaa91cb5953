// Lays out a few operations along a time axis that preserves the order of all events but not their distances, so that every
// label fits no matter how short the operations are or how far apart. Positions are in the caller's unit: pixels or columns.

import { firstIndex } from '../../src/base/binary-search.js';
import type { Operation } from '../../src/history/operation.js';

/** The position of an operation's bar. */
export interface PlacedInterval {
  readonly operation: Operation;
  readonly start: number;
  readonly end: number;
  /** True for an operation that never completed. Its bar extends to the right edge. */
  readonly open: boolean;
}

/** A time in nanoseconds and its position. */
interface Anchor {
  readonly ns: number;
  readonly x: number;
}

/** The result of `layoutIntervals`. */
export interface IntervalLayout {
  /** The bars in order of invocation. */
  readonly intervals: readonly PlacedInterval[];
  readonly width: number;
  /** Positions of the marks, in the order given. */
  readonly marks: readonly number[];
  /** All events in ascending order. Positions between them are interpolated. */
  readonly scale: readonly Anchor[];
}

/** The constraints of a layout. */
export interface LayoutOptions {
  /** Returns the minimum width of an operation's bar. */
  readonly widthOf: (operation: Operation) => number;
  /** Returns the minimum distance between two events that are `ns` nanoseconds apart. */
  readonly gapOf: (ns: number) => number;
  /** Returns the row of an operation. A bar does not start within the label of a mark in its row. */
  readonly rowOf?: (operation: Operation) => string;
  /** Additional events that need a position, with the widths of their labels. */
  readonly marks?: readonly { readonly ns: number; readonly row: string; readonly width: number }[];
}

/** Preferred minimum distance between the times that `spreadTimes` places. */
const MIN_GAP = 7;

/** Places the events of the given operations from left to right, each as far left as the constraints allow. */
export function layoutIntervals(
  operations: readonly Operation[],
  { widthOf, gapOf, rowOf = () => '', marks = [] }: LayoutOptions,
): IntervalLayout {
  const events = operations
    .flatMap((operation) => [
      { operation, ns: operation.invokedAt, order: operation.index, isEnd: false },
      { operation, ns: operation.completedAt, order: operation.completedIndex, isEnd: true },
    ])
    .filter(({ order }) => Number.isFinite(order))
    .sort((a, b) => a.order - b.order);
  const pending = marks.toSorted((a, b) => a.ns - b.ns);
  const starts = new Map<object, number>();
  const ends = new Map<Operation, number>();
  const freeFrom = new Map<string, number>();
  const scale: Anchor[] = [];
  const advance = (ns: number, minimum: number, isMark: boolean): number => {
    const previous = scale.at(-1);
    // Marks with the same time line up across rows.
    const gap = !previous || (isMark && ns <= previous.ns) ? 0 : gapOf(ns - previous.ns);
    const x = Math.max((previous?.x ?? 0) + gap, minimum);
    scale.push({ ns, x });
    return x;
  };
  const placeMarksBefore = (ns: number): void => {
    const due = pending.splice(
      0,
      firstIndex(pending, (mark) => mark.ns >= ns),
    );
    for (const mark of due) {
      const x = advance(mark.ns, freeFrom.get(mark.row) ?? 0, true);
      starts.set(mark, x);
      freeFrom.set(mark.row, x + mark.width);
    }
  };
  const labelEnd = (operation: Operation): number => (starts.get(operation) ?? 0) + widthOf(operation);
  for (const { operation, ns, isEnd } of events) {
    placeMarksBefore(ns);
    if (isEnd) ends.set(operation, advance(ns, labelEnd(operation), false));
    else starts.set(operation, advance(ns, freeFrom.get(rowOf(operation)) ?? 0, false));
  }
  placeMarksBefore(Infinity);
  const width = Math.max(scale.at(-1)?.x ?? 0, ...freeFrom.values(), ...operations.map(labelEnd));
  const intervals = operations
    .toSorted((a, b) => a.index - b.index)
    .map((operation) => ({
      operation,
      start: starts.get(operation) ?? 0,
      end: ends.get(operation) ?? width,
      open: !ends.has(operation),
    }));
  return { intervals, width, scale, marks: marks.map((mark) => starts.get(mark) ?? width) };
}

const interpolate = (from: Anchor, to: Anchor, ns: number): number =>
  from.x + ((ns - from.ns) / (to.ns - from.ns)) * (to.x - from.x);

/** Returns the position of a time. Times outside the layout map to its nearest end. */
export function positionAt({ scale, width }: IntervalLayout, ns: number): number {
  const index = scale.findIndex((anchor) => anchor.ns >= ns);
  const [before, after] = [scale[index - 1], scale[index]];
  if (!after) return width;
  return before ? interpolate(before, after, ns) : after.x;
}

/**
 * Interpolates the positions of additional times, but keeps them visibly apart where there is room. Times that do not lie
 * strictly between two events get no position.
 */
export function spreadTimes(
  { scale }: Pick<IntervalLayout, 'scale'>,
  times: readonly number[],
): ReadonlyMap<number, number> {
  const positions = new Map<number, number>();
  const sorted = [...new Set(times)].sort((a, b) => a - b);
  for (const [index, to] of scale.slice(1).entries()) {
    const from = scale[index] as Anchor;
    const between = sorted.filter((ns) => ns > from.ns && ns < to.ns);
    const gap = Math.min(MIN_GAP, (to.x - from.x) / (between.length + 1));
    let x = from.x;
    for (const [rank, ns] of between.entries()) {
      x = Math.max(x + gap, interpolate(from, to, ns));
      positions.set(ns, Math.min(x, to.x - gap * (between.length - rank)));
    }
  }
  return positions;
}
