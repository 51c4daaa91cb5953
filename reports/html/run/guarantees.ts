import type { Guarantee } from '../../../src/api/checker.js';
import type { GuaranteeResult } from '../../../src/api/verdict.js';
import { showText } from '../../../src/base/escape.js';
import { formatCount } from '../../../src/base/format.js';
import { directlyImplied, resultsToReport } from '../../../src/check/pipeline/hierarchy.js';
import { checkers } from '../../../src/check/pipeline/registry.js';
import type { RunRecord } from '../../../src/run/record.js';
import { factsWords } from '../../model/activity.js';
import { chancesWords, meaningOf, suspendedSentence, titleOf } from '../../model/guarantees.js';
import { icon, toneOf } from '../base/components.js';
import { html, type Markup } from '../base/markup.js';

/** Maximum number of kept promises that are listed in full; more of them fold. */
const MAX_OPEN = 3;

/** Renders the guarantees that were promised, and others that were checked, each with its result and evidence. */
export function claimsSection({ verdict }: RunRecord): Markup {
  const told = resultsToReport(verdict);
  const claimed = told.filter(({ claim }) => claim);
  const kept = claimed.filter(({ holds }) => holds === true);
  const folded = kept.length > MAX_OPEN ? kept : [];
  const lattice = latticeDiagram(verdict.results, verdict.asked);
  const shown = claimed.filter((one) => !folded.includes(one));
  const others = told.filter(({ claim }) => !claim);
  return html`<section id="promises">
    <h2>${verdict.asked ? 'Guarantees' : 'Promises'}</h2>
    ${
      claimed.length === 0 &&
      !verdict.suspended?.length &&
      html`<p class="empty">
        ${verdict.asked ? 'Nothing could be judged.' : 'Nothing was promised under these options.'}
      </p>`
    }
    ${shown.length > 0 && resultList(shown, verdict.asked)}
    ${
      folded.length > 0 &&
      html`<details class="folded">
        <summary>
          <strong>${verdict.asked ? 'Guarantees that hold' : 'Promises that were kept'}</strong>
          ${folded.length}
        </summary>
        ${resultList(folded, verdict.asked)}
      </details>`
    }
    ${(verdict.suspended ?? []).map((one) => html`<p class="suspended">${suspendedSentence(one)}</p>`)}
    ${lattice && html`<div class="wide">${lattice}</div>`}
    ${
      others.length > 0 &&
      html`<details class="folded" ${claimed.length === 0 && html`open`}>
        <summary><strong>Not promised, but looked for</strong> ${summaryOf(others)}</summary>
        <ul class="judgements quiet">
          ${others.map((one) => resultRow(one))}
        </ul>
      </details>`
    }
  </section>`;
}

function resultList(results: readonly GuaranteeResult[], asked = false): Markup {
  return html`<ul class="judgements">
    ${results.map((result) => resultRow(result, asked))}
  </ul>`;
}

/** Counts results in words: `11 held, 3 violated`. */
function summaryOf(results: readonly GuaranteeResult[]): string {
  const count = (wanted: GuaranteeResult['holds'], word: string): string | false => {
    const { length } = results.filter(({ holds }) => holds === wanted);
    return length > 0 && `${length} ${word}`;
  };
  return [count(true, 'held'), count(false, 'violated'), count('unknown', 'unknown')]
    .filter((part) => part !== false)
    .join(', ');
}

function resultRow(result: GuaranteeResult, asked = false): Markup {
  const { guarantee, holds, evidence, why, impliedBy, claim } = result;
  const tone = claim || holds !== false ? toneOf(holds) : 'observed';
  return html`<li id="guarantee-${guarantee}" class="${tone}">
    ${icon(tone)}
    <div class="name"><strong>${titleOf(guarantee)}</strong><span>${meaningOf(result)}</span></div>
    <div class="status"><span class="chip">${statusOf(result, asked)}</span></div>
    <div class="evidence">
      <span>${chancesWords(result)}</span
      >${why !== undefined && html`<span>${showText(why, 300)}</span>`}${impliedBy && html`<span>As ${titleOf(impliedBy)} ${holds === true ? 'holds' : 'is violated'}.</span>`}${claim && !asked && html`<span class="because">${claim.required ? 'Not promised, but required.' : `Promised because ${showText(claim.because, 400)}.`}</span>`}${factsList(result)}
    </div>
  </li>`;
}

function factsList(result: GuaranteeResult): Markup | false {
  const facts = factsWords(result);
  return (
    facts.length > 0 &&
    html`<dl class="facts">
      ${facts.map(
        ({ name, value }) =>
          html`<div>
            <dt>${name}</dt>
            <dd>${value}</dd>
          </div>`,
      )}
    </dl>`
  );
}

function statusOf({ holds, claim, anomalyCount }: GuaranteeResult, asked: boolean): string {
  if (holds === 'unknown') return 'unknown';
  if (holds) return asked ? 'holds' : claim ? 'kept' : 'held';
  return `${claim && !asked ? 'broken' : 'violated'} ${formatCount(anomalyCount)}×`;
}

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
    directlyImplied(name).flatMap((weaker) => (weaker === left ? directlyImplied(weaker) : [weaker]));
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
