import type { Guarantee } from '../../../src/api/checker.js';
import type { GuaranteeResult } from '../../../src/api/verdict.js';
import { showText } from '../../../src/base/escape.js';
import { humanize } from '../../../src/base/format.js';
import { builtInChecker } from '../../../src/check/pipeline/registry.js';

/** Returns a title for use within a sentence: `causal consistency`, but `PRAM`. */
export function inSentence(title: string): string {
  return title === title.toUpperCase() ? title : title.toLowerCase();
}

/** Returns the title of a guarantee; for a project's own it is made from its name. */
export function titleOf(guarantee: Guarantee): string {
  return builtInChecker(guarantee)?.title ?? humanize(guarantee);
}

/** Returns the meaning of a judged guarantee in a sentence; empty where a project's own checker gives none. */
export function meaningOf({
  guarantee,
  meaning = '',
}: Pick<GuaranteeResult, 'guarantee' | 'meaning'>): string {
  const checker = builtInChecker(guarantee);
  if (checker) return checker.meaning;
  const text = showText(meaning, 300);
  return text === '' || /[.!?…)]$/.test(text) ? text : `${text}.`;
}
