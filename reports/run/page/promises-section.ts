import type { Judgement } from '../../../src/checkers/verdict.js';
import { chancesWords } from '../words/chances.js';
import { factsWords } from '../words/facts.js';
import { meaningOf, titleOf } from '../words/guarantee-words.js';
import { worthTelling } from '../../../src/checkers/variants.js';
import { formatCount } from '../../words/quantity.js';
import type { RunRecord } from '../record.js';
import { showText } from '../../words/show-value.js';
import { suspendedSentence } from '../words/suspended.js';
import { icon } from '../../html/icon.js';
import { latticePicture } from './lattice-picture.js';
import { html, type Markup } from '../../html/markup.js';
import { toneOf } from './verdict-section.js';

/** Maximum number of kept promises that are listed in full; more of them fold. */
const MOST_OPEN = 3;

/** Renders the guarantees that were promised, and others that were checked, each with its result and evidence. */
export function promisesSection({ verdict }: RunRecord): Markup {
  const told = worthTelling(verdict);
  const promised = told.filter(({ promise }) => promise);
  const kept = promised.filter(({ holds }) => holds === true);
  const folded = kept.length > MOST_OPEN ? kept : [];
  const lattice = latticePicture(verdict.judgements, verdict.asked);
  const shown = promised.filter((one) => !folded.includes(one));
  const others = told.filter(({ promise }) => !promise);
  return html`<section id="promises">
    <h2>${verdict.asked ? 'Guarantees' : 'Promises'}</h2>
    ${
      promised.length === 0 &&
      !verdict.suspended?.length &&
      html`<p class="empty">
        ${verdict.asked ? 'Nothing could be judged.' : 'Nothing was promised under these options.'}
      </p>`
    }
    ${shown.length > 0 && judgementList(shown, verdict.asked)}
    ${
      folded.length > 0 &&
      html`<details class="folded">
        <summary>
          <strong>${verdict.asked ? 'Guarantees that hold' : 'Promises that were kept'}</strong>
          ${folded.length}
        </summary>
        ${judgementList(folded, verdict.asked)}
      </details>`
    }
    ${(verdict.suspended ?? []).map((one) => html`<p class="suspended">${suspendedSentence(one)}</p>`)}
    ${lattice && html`<div class="wide">${lattice}</div>`}
    ${
      others.length > 0 &&
      html`<details class="folded" ${promised.length === 0 && html`open`}>
        <summary><strong>Not promised, but looked for</strong> ${summaryOf(others)}</summary>
        <ul class="judgements quiet">
          ${others.map((one) => judgementRow(one))}
        </ul>
      </details>`
    }
  </section>`;
}

function judgementList(judgements: readonly Judgement[], asked = false): Markup {
  return html`<ul class="judgements">
    ${judgements.map((one) => judgementRow(one, asked))}
  </ul>`;
}

/** Counts results in words: `11 held, 3 violated`. */
function summaryOf(judgements: readonly Judgement[]): string {
  const count = (wanted: Judgement['holds'], word: string): string | false => {
    const { length } = judgements.filter(({ holds }) => holds === wanted);
    return length > 0 && `${length} ${word}`;
  };
  return [count(true, 'held'), count(false, 'violated'), count('unknown', 'unknown')]
    .filter((part) => part !== false)
    .join(', ');
}

function judgementRow(judgement: Judgement, asked = false): Markup {
  const { guarantee, holds, evidence, why, impliedBy, promise } = judgement;
  const tone = promise || holds !== false ? toneOf(holds) : 'observed';
  return html`<li id="guarantee-${guarantee}" class="${tone}">
    ${icon(tone)}
    <div class="name"><strong>${titleOf(guarantee)}</strong><span>${meaningOf(judgement)}</span></div>
    <div class="status"><span class="chip">${statusOf(judgement, asked)}</span></div>
    <div class="evidence">
      <span>${chancesWords(evidence)}</span
      >${why !== undefined && html`<span>${showText(why, 300)}</span>`}${impliedBy && html`<span>As ${titleOf(impliedBy)} ${holds === true ? 'holds' : 'is violated'}.</span>`}${promise && !asked && html`<span class="because">${promise.required ? 'Not promised, but required.' : `Promised because ${showText(promise.because, 400)}.`}</span>`}${factsList(judgement)}
    </div>
  </li>`;
}

function factsList(judgement: Judgement): Markup | false {
  const facts = factsWords(judgement);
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

function statusOf({ holds, promise, anomalyCount }: Judgement, asked: boolean): string {
  if (holds === 'unknown') return 'unknown';
  if (holds) return asked ? 'holds' : promise ? 'kept' : 'held';
  return `${promise && !asked ? 'broken' : 'violated'} ${formatCount(anomalyCount)}×`;
}
