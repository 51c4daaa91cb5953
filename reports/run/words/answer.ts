import type { Judgement, Verdict } from '../../../src/checkers/verdict.js';
import { NOT_JOINED, REPLICA_CRASH } from '../../../src/history/event.js';
import { violatedBeside } from '../../../src/checkers/violated-beside.js';
import { unsupportedIn } from './coverage.js';
import { showText } from '../../words/show-value.js';
import { inSentence, titleOf } from './guarantee-words.js';
import { worthTelling } from '../../../src/checkers/variants.js';
import { counted } from '../../words/quantity.js';

/** Returns the verdict as a short sentence without its full stop. */
export function answer(verdict: Verdict): string {
  const { valid, judgements, asked } = verdict;
  if (valid === false) return brokenWords(verdict);
  if (valid === true) {
    if (asked) return 'Every guarantee asked for holds';
    if (violatedBeside(verdict).length > 0) return 'Nothing promised was broken';
    const isPromised = judgements.some(({ promise }) => promise && !promise.required);
    return isPromised ? 'Every promise held' : 'Every required guarantee holds';
  }
  if (!asked && !judgements.some(({ promise }) => promise)) {
    return verdict.suspended?.length
      ? 'No promise counts in this run'
      : 'Nothing was promised under these options';
  }
  return judgements.length === 0 ? 'Nothing could be judged' : 'Not enough evidence to tell';
}

/** Returns the verdict as a sentence that also mentions the evidence. */
export function answerInFull(verdict: Verdict): string {
  const { valid, asked, judgements } = verdict;
  const short = answer(verdict);
  if (valid === true) {
    if (asked) return 'Every guarantee that could be judged holds, with enough chances to fail.';
    return violatedBeside(verdict).length > 0 ? `${short}.` : `${short}, with enough chances to fail.`;
  }
  if (valid === false || !judgements.some(({ promise }) => promise)) return `${short}.`;
  const unsupported = showText(unsupportedIn(verdict).join(', '), 200);
  if (unsupported !== '') return `No violation was found, but ${unsupported} could not be checked.`;
  if (verdict.evidence && judgements.every(({ promise, holds }) => !promise || holds === true)) {
    return 'No violation was found, but there is too little evidence for a pass.';
  }
  return asked
    ? 'No violation was found, but not every guarantee could be judged.'
    : 'No broken promise was found, but not every promise could be judged.';
}

function brokenWords(verdict: Verdict): string {
  const { asked, faults } = verdict;
  const isBroken = ({ promise, holds }: Judgement): boolean => promise !== undefined && holds === false;
  const told = worthTelling(verdict).filter(isBroken);
  // A weaker guarantee that nobody promised may say as much.
  const broken = told.length > 0 ? told : verdict.judgements.filter(isBroken);
  const required = broken.filter(({ promise }) => promise?.required).length;
  const promises = broken.length - required;
  if (broken.length === 0) {
    const kinds = new Set(faults.map(({ kind }) => kind));
    if (kinds.has(REPLICA_CRASH)) return 'A replica crashed';
    return kinds.has(NOT_JOINED) ? 'A node did not recover' : 'A node broke the protocol';
  }
  if (asked)
    return broken.length === 1 ? 'A guarantee is violated' : `${broken.length} guarantees are violated`;
  const parts = [
    promises > 0 && (promises === 1 ? 'A promise was broken' : `${promises} promises were broken`),
    required > 0 &&
      `${required === 1 ? 'a required guarantee is' : `${required} required guarantees are`} violated`,
  ].filter((part) => part !== false);
  const words = parts.join(', and ');
  return words.charAt(0).toUpperCase() + words.slice(1);
}

/**
 * Names the guarantees that were violated but not promised; undefined where there are none.
 * @param most maximum number of names; the others are only counted
 */
export function besideWords(verdict: Verdict, most = Infinity): string | undefined {
  const names = violatedBeside(verdict).map(({ guarantee }) => guarantee);
  return violatedWords(names, verdict.asked ? 'asked for' : 'promised', most);
}

/**
 * Names violated guarantees that nobody claimed.
 * @param claim what was not done, such as `promised`
 */
export function violatedWords(names: readonly string[], claim: string, most = Infinity): string | undefined {
  if (names.length === 0) return undefined;
  const titles = names.map((name) => inSentence(titleOf(name)));
  // One more name is as short as "and 1 other".
  const shown = titles.length <= most + 1 ? titles : titles.slice(0, most);
  const more = titles.length - shown.length;
  return `Not ${claim}, and violated: ${shown.join(', ')}${more > 0 ? ` and ${counted(more, 'other')}` : ''}.`;
}
