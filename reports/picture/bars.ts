import type { TimeFormat } from '../../src/base/format.js';
import { actorOf, operationLine } from '../../src/history/describe-operation.js';
import type { Operation } from '../../src/history/operation.js';
import { html, type Markup } from '../html/markup.js';
import type { Box } from './arrows.js';
import { type Frame, round } from './frame.js';
import type { IntervalLayout } from './interval-layout.js';

/** Space on each side of a label, in pixels. */
export const PAD = 10;
const HEIGHT = 26;
/** Length by which the bar of an operation that never ended extends beyond the last time, in pixels. */
const OPEN = 20;

/** Returns the position of each bar by `Operation.index`. */
export function boxesOf({ intervals }: IntervalLayout, { gutter, y }: Frame): Map<number, Box> {
  return new Map(
    intervals.map(({ operation, start, end, open }) => {
      const middle = y(actorOf(operation)) ?? 0;
      const box = {
        left: gutter + start,
        right: gutter + end + (open ? OPEN : 0),
        top: middle - HEIGHT / 2,
        bottom: middle + HEIGHT / 2,
      };
      return [operation.index, box];
    }),
  );
}

/** The appearance of a bar. */
export interface BarLook {
  readonly label: string;
  /** Number of the step in which it appears. */
  readonly rank: number;
  readonly times: TimeFormat;
  /** True for the read that contradicts the guarantee. */
  readonly isWrong: boolean;
  /** Address that a click opens, or null. */
  readonly href: string | null;
}

/** Draws an operation from its invocation to its completion. The right end is square where it never completed. */
export function barMarkup(
  operation: Operation,
  { left, right, top }: Box,
  { label, rank, times, isWrong, href }: BarLook,
): Markup {
  const role = operation.type === 'ok' ? operationClass(operation.f) : operation.type;
  const isOpen = !Number.isFinite(operation.completedIndex);
  return html`<a
    class="bar ${role}${isWrong && ' wrong'}"
    ${href !== null && html`href="${href}"`}
    data-operation="${operation.index}"
    data-step="${rank}"
    ><title>${operationLine(operation, times)}</title
    ><rect
      x="${round(left)}"
      y="${top}"
      width="${round(right - left)}"
      height="${HEIGHT}"
      rx="${isOpen ? 3 : 6}"
    /><text x="${round(left + PAD)}" y="${top + HEIGHT / 2 + 4}">${label}</text></a
  >`;
}

/** Returns the class that colours a completed operation. */
export function operationClass(f: string): 'read' | 'write' | 'other' {
  if (f === 'write') return 'write';
  return f === 'read' || f === 'multi-read' ? 'read' : 'other';
}
