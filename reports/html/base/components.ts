import type { Verdict } from '../../../src/api/verdict.js';
import type { Part, Sentence } from '../../../src/base/sentence.js';
import { unclaimedViolations } from '../../../src/check/pipeline/hierarchy.js';
import { type Content, html, type Markup } from './markup.js';

const paths = {
  kept: 'M4.6 8.3l2.3 2.3 4.6-5',
  broken: 'M5.4 5.4l5.2 5.2M10.6 5.4l-5.2 5.2',
  unknown: 'M6.1 6.3a1.9 1.9 0 1 1 2.8 1.6c-.6.4-.9.8-.9 1.5M8 11.5v.1',
  observed: 'M8 4.8v4M8 11.2v.1',
} as const;

/** Renders a small round icon: kept, broken, unknown, or observed but allowed. */
export function icon(tone: keyof typeof paths): Markup {
  return html`<svg class="icon" viewBox="0 0 16 16" aria-hidden="true">
    <circle cx="8" cy="8" r="7.5" />
    <path d="${paths[tone]}" />
  </svg>`;
}

/** Returns the class that colours a verdict or judgement. */
export function toneOf(valid: boolean | 'unknown'): 'kept' | 'broken' | 'unknown' {
  if (valid === 'unknown') return 'unknown';
  return valid ? 'kept' : 'broken';
}

/** Returns the class for a whole verdict; `observed` where no promise was broken, but another guarantee was violated. */
export function toneOfVerdict(verdict: Verdict): 'kept' | 'broken' | 'unknown' | 'observed' {
  return verdict.valid === true && unclaimedViolations(verdict).length > 0
    ? 'observed'
    : toneOf(verdict.valid);
}

/** A number with its name and, if needed, its meaning. */
export type Figure = readonly [name: string, value: Content, meaning?: Content];

/** Renders a few numbers in a row, each in a cell of its own. */
export function figuresList(figures: readonly (Figure | false)[]): Markup {
  return html`<dl class="figures">
    ${figures.map((figure) => {
      if (!figure) return false;
      const [name, value, meaning] = figure;
      return html`<div>
        <dt>${name}</dt>
        <dd>${value}${isSomething(meaning) && html`<small>${meaning}</small>`}</dd>
      </div>`;
    })}
  </dl>`;
}

const isSomething = (content: Content): boolean =>
  content !== undefined && content !== false && content !== '';

/** Renders a date and time in UTC, as in the names of runs: `2026-01-31 13:45`. */
export function momentMarkup(at: number | string): Markup {
  const date = new Date(at);
  if (Number.isNaN(date.getTime())) return html`<span>at an unknown time</span>`;
  const iso = date.toISOString();
  return html`<time datetime="${iso}" title="${iso}">${iso.slice(0, 10)} ${iso.slice(11, 16)}</time>`;
}

/** Renders a sentence whose operations link to the timeline. */
export function sentenceMarkup(sentence: Sentence): Markup[] {
  return sentence.map(partMarkup);
}

function partMarkup({ text, operation, tone }: Part): Markup {
  if (operation !== undefined) {
    return html`<a class="value" href="#timeline" data-operation="${operation}"><bdi>${text}</bdi></a>`;
  }
  if (tone === 'value') return html`<bdi class="value">${text}</bdi>`;
  // Keeps a number and its unit on one line.
  const words = text.replace(/(\d) (?=(?:h|min|s|ms|µs|ns)\b)/g, '$1\u00a0');
  return tone === 'strong' ? html`<strong>${words}</strong>` : html`${words}`;
}
