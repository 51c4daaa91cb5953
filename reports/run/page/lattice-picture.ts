import type { Guarantee } from '../../../src/api/checker.js';
import type { GuaranteeResult } from '../../../src/api/verdict.js';
import { followsAtOnce } from '../../../src/check/pipeline/lattice.js';
import { checkers } from '../../../src/check/pipeline/registry.js';
import { html, type Markup } from '../../html/markup.js';
import { meaningOf, titleOf } from '../words/guarantee-words.js';

/** Places of the guarantees that are drawn, from the top left. */
const regions: ReadonlyMap<Guarantee, readonly [column: number, row: number]> = new Map(
  checkers
    .flatMap(({ guarantee, position: place }) => (place ? [[guarantee, place] as const] : []))
    .sort(([, [a, b]], [, [c, d]]) => b - d || a - c),
);

/** A guarantee that is left out where it was not checked, because it is about histories with users. */
const OPTIONAL: Guarantee = 'user-read-your-writes';

const COLUMN = 160;
const ROW = 68;
const BOX = { width: 150, height: 36 };
const PAD = 8;
const LINE = 14;
const MAX_LETTERS = 24;

/** Class and label for the result of a guarantee. */
const standings = {
  kept: 'held, as promised',
  held: 'held, not promised',
  broken: 'broken',
  allowed: 'violated, not promised',
  unknown: 'unknown',
  absent: 'not looked for',
} as const;

/** Labels where nothing was promised, because a history is judged by the guarantees that were asked for. */
const standingsAsked: Readonly<Record<keyof typeof standings, string>> = {
  ...standings,
  kept: 'held',
  held: 'held, not asked for',
  allowed: 'violated, not asked for',
};

/**
 * Draws the guarantees of registers. Lines lead from each to those that it implies, and a click leads to the operations
 * that violate it or to its evidence. Returns false where fewer than two of them were judged.
 * @param asked true if the guarantees were asked for, not promised
 */
export function latticeDiagram(results: readonly GuaranteeResult[], asked = false): Markup | false {
  const checked = new Map(results.map((result) => [result.guarantee, result]));
  const left = checked.has(OPTIONAL) ? undefined : OPTIONAL;
  const names = [...regions.keys()].filter((name) => name !== left);
  const below = (name: Guarantee): readonly Guarantee[] =>
    followsAtOnce(name).flatMap((weaker) => (weaker === left ? followsAtOnce(weaker) : [weaker]));
  if (names.filter((name) => checked.has(name)).length < 2) return false;
  const shown = new Set<string>();
  const labels = asked ? standingsAsked : standings;
  const boxes = names.map((name) => {
    const result = checked.get(name);
    const standing = standingOf(result);
    shown.add(standing);
    return box(name, standing, labels[standing], result);
  });
  const [width, height] = [COLUMN * 5 + BOX.width + 2 * PAD, ROW * 4 + BOX.height + 2 * PAD];
  return html`<h3>From strong to weak</h3>
    <div class="scroll" tabindex="0" role="group" aria-label="Which guarantees follow from which">
      <svg class="lattice" viewBox="0 0 ${width} ${height}" width="${width}" height="${height}">
        ${names.flatMap((name) => below(name).map((weaker) => edge(name, weaker)))} ${boxes}
      </svg>
    </div>
    <ul class="legend standings">
      ${Object.entries(labels)
        .filter(([standing]) => shown.has(standing))
        .map(([standing, words]) => html`<li><i class="${standing}"></i>${words}</li>`)}
    </ul>`;
}

function standingOf(result: GuaranteeResult | undefined): keyof typeof standings {
  if (!result) return 'absent';
  const { holds, claim } = result;
  if (holds === 'unknown') return 'unknown';
  if (holds) return claim ? 'kept' : 'held';
  return claim ? 'broken' : 'allowed';
}

function corner(name: Guarantee): { readonly x: number; readonly y: number } | undefined {
  const place = regions.get(name);
  return place && { x: PAD + place[0] * COLUMN, y: PAD + place[1] * ROW };
}

function edge(stronger: Guarantee, weaker: Guarantee): Markup | false {
  const [from, to] = [corner(stronger), corner(weaker)];
  if (!from || !to) return false;
  const half = BOX.width / 2;
  return html`<line x1="${from.x + half}" y1="${from.y + BOX.height}" x2="${to.x + half}" y2="${to.y}" />`;
}

function box(
  name: Guarantee,
  standing: keyof typeof standings,
  label: string,
  result: GuaranteeResult | undefined,
): Markup {
  const { x, y } = corner(name) ?? { x: 0, y: 0 };
  const title = titleOf(name);
  const lines = linesOf(title);
  const top = y + BOX.height / 2 + 4 - ((lines.length - 1) * LINE) / 2;
  const inside = html`<title>${`${title}: ${label}. ${meaningOf({ guarantee: name })}`}</title>
    <rect x="${x}" y="${y}" width="${BOX.width}" height="${BOX.height}" rx="8" /><text y="${top}"
      >${lines.map((line, number) => html`<tspan x="${x + BOX.width / 2}" dy="${number && LINE}">${line}</tspan>`)}</text
    >`;
  if (!result) return html`<g class="guarantee ${standing}">${inside}</g>`;
  const witness = result.anomalies[0];
  const target = witness ? `anomaly-${witness.kind}` : `guarantee-${name}`;
  return html`<a class="guarantee ${standing}" href="#${target}">${inside}</a>`;
}

/** Splits a title that is too long for its box into two lines of about the same length. */
function linesOf(title: string): readonly string[] {
  if (title.length <= MAX_LETTERS) return [title];
  const spaces = [...title.matchAll(/ /g)].map(({ index }) => index);
  const middle = (at: number): number => Math.abs(at - title.length / 2);
  const cut = spaces.sort((a, b) => middle(a) - middle(b))[0] ?? title.length;
  return [title.slice(0, cut), title.slice(cut + 1)];
}
