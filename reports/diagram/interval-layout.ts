import type { Operation } from '../../src/history/operation.js';

/** Position of an operation's bar, in the caller's unit (pixels or characters). */
export interface PlacedInterval {
  readonly operation: Operation;
  readonly start: number;
  readonly end: number;
  /** True for an operation that never ended: its bar extends to the right edge. */
  readonly open: boolean;
}

/** A layout along a time axis that keeps the order of all times, but not their distances. */
export interface IntervalLayout {
  /** Bars in order of invocation. */
  readonly intervals: readonly PlacedInterval[];
  readonly width: number;
  /** Positions of the marks, in the order in which they were given. */
  readonly marks: readonly number[];
  /** Times with their positions, both ascending. Between them positions are interpolated. */
  readonly scale: readonly { readonly ns: number; readonly at: number }[];
}

export interface LayoutOptions {
  /** Returns the minimum width of an operation's bar, which is that of its label. */
  readonly widthOf: (operation: Operation) => number;
  /** Returns the minimum distance between two times that are so many nanoseconds apart. */
  readonly gapOf: (ns: number) => number;
  /** Returns the name of an operation's row. Bars and marks must not overlap within a row. */
  readonly rowOf?: (operation: Operation) => string;
  /** Further times that need a position of their own, with the width of their labels. */
  readonly marks?: readonly { readonly ns: number; readonly row: string; readonly width: number }[];
}

/**
 * Lays out a few operations along one axis so that every label fits and the order of all invocations and completions is
 * visible, however short the operations are and however far apart.
 */
export function layoutIntervals(
  operations: readonly Operation[],
  { widthOf, gapOf, rowOf = () => '', marks = [] }: LayoutOptions,
): IntervalLayout {
  const moments = operations
    .flatMap((operation) => [
      { operation, ns: operation.invokedAt, order: operation.index, end: false },
      ...(Number.isFinite(operation.completedIndex)
        ? [{ operation, ns: operation.completedAt, order: operation.completedIndex, end: true }]
        : []),
    ])
    .sort((a, b) => a.order - b.order);
  const waiting = [...marks].sort((a, b) => a.ns - b.ns);
  const placed = new Map<object, number>();
  const free = new Map<string, number>();
  const starts = new Map<Operation, number>();
  const ends = new Map<Operation, number>();
  const scale: { ns: number; at: number }[] = [];
  let at = 0;
  let before: number | undefined;
  const placeMarks = (until: number): void => {
    for (let mark = waiting[0]; mark && mark.ns < until; mark = waiting[0]) {
      waiting.shift();
      // The same time has one position in all rows.
      if (before !== undefined && mark.ns > before) at += gapOf(mark.ns - before);
      at = Math.max(at, free.get(mark.row) ?? 0);
      free.set(mark.row, at + mark.width);
      placed.set(mark, at);
      scale.push({ ns: mark.ns, at });
      before = mark.ns;
    }
  };
  for (const { operation, ns, end } of moments) {
    placeMarks(ns);
    if (before !== undefined) at += gapOf(ns - before);
    if (end) at = Math.max(at, (starts.get(operation) ?? 0) + widthOf(operation));
    else at = Math.max(at, free.get(rowOf(operation)) ?? 0);
    (end ? ends : starts).set(operation, at);
    scale.push({ ns, at });
    before = ns;
  }
  placeMarks(Infinity);
  const width = operations.reduce(
    (widest, operation) =>
      Math.max(widest, ends.get(operation) ?? (starts.get(operation) ?? 0) + widthOf(operation)),
    Math.max(at, ...free.values()),
  );
  const intervals = [...operations]
    .sort((a, b) => a.index - b.index)
    .map((operation) => ({
      operation,
      start: starts.get(operation) ?? 0,
      end: ends.get(operation) ?? width,
      open: !ends.has(operation),
    }));
  return { intervals, width, scale, marks: marks.map((mark) => placed.get(mark) ?? width) };
}

/** Returns the position of a time; times beyond the ends are at the nearest end. */
export function placeOf({ scale, width }: IntervalLayout, ns: number): number {
  const after = scale.findIndex((point) => point.ns >= ns);
  if (after === -1) return width;
  const right = scale[after] as { ns: number; at: number };
  const left = scale[after - 1];
  if (!left) return right.at;
  const share = right.ns === left.ns ? 1 : (ns - left.ns) / (right.ns - left.ns);
  return left.at + share * (right.at - left.at);
}

/** Minimum distance between two times, where there is room. */
const LEAST_GAP = 7;

/**
 * Returns the positions of further times, interpolated between those of the layout, but with a visible distance between
 * them where there is room. Times beyond the ends have none.
 */
export function spreadMoments(
  { scale }: Pick<IntervalLayout, 'scale'>,
  moments: readonly number[],
): ReadonlyMap<number, number> {
  const places = new Map<number, number>();
  const sorted = [...new Set(moments)].sort((a, b) => a - b);
  let next = 0;
  for (let right = 1; right < scale.length; right++) {
    const [from, to] = [scale[right - 1], scale[right]];
    if (!from || !to) continue;
    while ((sorted[next] ?? Infinity) <= from.ns) next++;
    const between: number[] = [];
    for (; (sorted[next] ?? Infinity) < to.ns; next++) between.push(sorted[next] as number);
    const gap = Math.min(LEAST_GAP, (to.at - from.at) / (between.length + 1));
    let least = from.at;
    const late = between.map((ns) => {
      const share = (ns - from.ns) / (to.ns - from.ns);
      return (least = Math.max(least + gap, from.at + share * (to.at - from.at)));
    });
    let most = to.at;
    for (let i = between.length - 1; i >= 0; i--) {
      most = Math.min(most - gap, late[i] as number);
      places.set(between[i] as number, most);
    }
  }
  return places;
}
