import type { GuaranteeResult } from '../../../src/api/verdict.js';
import { showText } from '../../../src/base/escape.js';
import { formatCount } from '../../../src/base/format.js';
import { worthTelling } from '../../../src/check/pipeline/variants.js';
import { icon } from '../../html/icon.js';
import { html, type Markup } from '../../html/markup.js';
import type { RunRecord } from '../record.js';
import { chancesWords } from '../words/chances.js';
import { factsWords } from '../words/facts.js';
import { meaningOf, titleOf } from '../words/guarantee-words.js';
import { suspendedSentence } from '../words/suspended.js';
import { latticeDiagram } from './lattice-picture.js';
import { toneOf } from './verdict-section.js';

/** Maximum number of kept promises that are listed in full; more of them fold. */
const MAX_OPEN = 3;

/** Renders the guarantees that were promised, and others that were checked, each with its result and evidence. */
export function claimsSection({ verdict }: RunRecord): Markup {
  const told = worthTelling(verdict);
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
      <span>${chancesWords(evidence)}</span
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
