import type { Anomaly, Reason } from '../../src/api/checker.js';
import type { Operation } from '../../src/history/operation.js';
import { html, type Markup } from '../html/markup.js';
import { type Arrow, type Box, drawArrow, placeBadges } from './arrows.js';
import { round } from './frame.js';

/** An arrow and the step in which it appears. */
export type SteppedArrow = Arrow & { readonly step: number };

/** Draws the relations of an anomaly as arrows between its bars. Each appears in the step of its later operation. */
export function relationArrows(
  anomaly: Anomaly,
  operations: readonly Operation[],
  boxes: ReadonlyMap<number, Box>,
): SteppedArrow[] {
  const rankOf = new Map(operations.map(({ index }, rank) => [index, rank]));
  return placeBadges(
    anomaly.relations.flatMap(({ from, to, reason }, index) => {
      const [a, b] = [boxes.get(from), boxes.get(to)];
      const step = Math.max(rankOf.get(from) ?? 0, rankOf.get(to) ?? 0);
      return a && b ? [{ ...drawArrow(index + 1, a, b, reason), step }] : [];
    }),
    [...boxes.values()],
  );
}

/** Draws the line of a relation, and its head. */
export function arrowMarkup({ path, head, reason, step }: SteppedArrow): Markup {
  const name = reasonClass(reason);
  return html`<g data-step="${step}"
    ><path class="arrow ${name}" d="${path}" /><polygon class="head ${name}" points="${head}"
  /></g>`;
}

/** Draws the number of a relation. */
export function badgeMarkup({ number, badge, reason, step }: SteppedArrow): Markup {
  return html`<g class="badge ${reasonClass(reason)}" data-step="${step}"
    ><circle cx="${round(badge.x)}" cy="${round(badge.y)}" r="8" /><text
      x="${round(badge.x)}"
      y="${round(badge.y + 3.5)}"
      text-anchor="middle"
      >${number}</text
    ></g
  >`;
}

/** Returns the class for the line style of a relation. */
export function reasonClass(reason: Reason): string {
  return reason.replace(/ /g, '-');
}
