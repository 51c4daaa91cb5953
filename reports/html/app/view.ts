// The state that all panels of the timeline share, and its encoding in the URL. Times are in nanoseconds.

import { prefersReducedMotion } from './dom.js';

/** The ways to divide the timeline into rows. */
export const rowKinds = ['client', 'node', 'key'] as const;
/** One of `rowKinds`. */
export type RowKind = (typeof rowKinds)[number];

/** An interval of time that is mapped to the width of a panel. */
export interface TimeWindow {
  readonly from: number;
  readonly span: number;
}

/** The part of the state that is stored in the URL, so that a link restores the view. */
export interface Permalink {
  /** The visible interval. Absent for the whole run. */
  readonly from?: number | undefined;
  readonly to?: number | undefined;
  readonly rows: RowKind;
  readonly query: string;
  /** Index of the highlighted key. */
  readonly key?: number | undefined;
  /** `Operation.index` of the selected operation. */
  readonly operation?: number | undefined;
}

const MIN_SPAN = 1000;
const ANIMATION_MS = 220;
const FRAGMENT = '#timeline';

/** The visible interval, the selection and the cursor. Operations are identified by their positions in `RunData`. */
export class View {
  from = 0;
  to: number;
  /** Length of the run. */
  readonly end: number;
  selected: number | undefined;
  hovered: number | undefined;
  /** Operations that stand out from all others, such as those of an anomaly. */
  spotlight: ReadonlySet<number> = new Set();
  /** The highlighted key. Operations on other keys are dimmed. */
  key: number | undefined;
  /** 1 for each operation that matches the search. Undefined without a search. */
  matches: Uint8Array | undefined;
  /** The time under the pointer. */
  cursor: number | undefined;
  readonly #onChange: () => void;
  #frame = 0;
  #animation = 0;

  /** @param onChange called after changes, at most once per frame */
  constructor(end: number, onChange: () => void) {
    this.to = this.end = Math.max(end, 1);
    this.#onChange = onChange;
  }

  get span(): number {
    return this.to - this.from;
  }

  contains(time: number): boolean {
    return time >= this.from && time <= this.to;
  }

  /** Schedules a redraw. */
  changed(): void {
    if (this.#frame) return;
    this.#frame = requestAnimationFrame(() => {
      this.#frame = 0;
      this.#onChange();
    });
  }

  /** Shows an interval, clamped to the run. */
  show(from: number, to: number): void {
    cancelAnimationFrame(this.#animation);
    const span = Math.min(this.end, Math.max(MIN_SPAN, to - from));
    this.from = Math.min(Math.max(0, (from + to - span) / 2), this.end - span);
    this.to = this.from + span;
    this.changed();
  }

  /** Like `show`, but animated. */
  animateTo(from: number, to: number): void {
    if (prefersReducedMotion()) return this.show(from, to);
    const start = { from: this.from, to: this.to, time: performance.now() };
    const step = (now: number): void => {
      const progress = Math.min(1, (now - start.time) / ANIMATION_MS);
      const eased = 1 - (1 - progress) ** 3;
      this.show(start.from + (from - start.from) * eased, start.to + (to - start.to) * eased);
      if (progress < 1) this.#animation = requestAnimationFrame(step);
    };
    step(start.time);
  }

  centerOn(time: number, span = this.span): void {
    this.animateTo(time - span / 2, time + span / 2);
  }

  showAll(): void {
    this.animateTo(0, this.end);
  }

  /** Zooms around a time. A factor below 1 zooms in. */
  zoom(factor: number, center = (this.from + this.to) / 2): void {
    this.show(center - (center - this.from) * factor, center + (this.to - center) * factor);
  }

  pan(delta: number): void {
    this.show(this.from + delta, this.to + delta);
  }
}

/** Encodes a view as a URL fragment, omitting defaults. */
export function writeFragment({ from, to, rows, query, key, operation }: Permalink): string {
  const fields = { from, to, rows: rows === 'client' ? '' : rows, find: query, key, operation };
  const parameters = new URLSearchParams();
  for (const [name, value = ''] of Object.entries(fields)) {
    if (value !== '') parameters.set(name, typeof value === 'number' ? String(Math.round(value)) : value);
  }
  return parameters.size === 0 ? FRAGMENT : `${FRAGMENT}?${parameters.toString()}`;
}

/** Decodes a URL fragment, ignoring invalid fields. Returns undefined if it does not describe a view. */
export function readFragment(fragment: string): Permalink | undefined {
  if (!fragment.startsWith(`${FRAGMENT}?`)) return undefined;
  const parameters = new URLSearchParams(fragment.slice(FRAGMENT.length));
  const [from, to, key, operation] = ['from', 'to', 'key', 'operation'].map((name) => {
    const value = Number(parameters.get(name) ?? NaN);
    return Number.isSafeInteger(value) && value >= 0 ? value : undefined;
  });
  return {
    rows: rowKinds.find((kind) => kind === parameters.get('rows')) ?? 'client',
    query: parameters.get('find') ?? '',
    ...(from !== undefined && to !== undefined && from < to && { from, to }),
    key,
    operation,
  };
}
