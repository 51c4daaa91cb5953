import type { GuaranteeResult, Verdict } from '../../src/api/verdict.js';
import { showText } from '../../src/base/escape.js';
import { pluralize } from '../../src/base/format.js';
import { resultsToReport, unclaimedViolations } from '../../src/check/pipeline/hierarchy.js';
import { NOT_JOINED, REPLICA_CRASH } from '../../src/history/event.js';
import type { RunRecord } from '../../src/run/record.js';
import { mostlyUnserved } from './activity.js';
import { inSentence, titleOf, unsupportedIn } from './guarantees.js';

/** Returns the verdict as a short sentence without its full stop. */
export function answer(verdict: Verdict): string {
  const { valid, results, asked } = verdict;
  if (valid === false) return brokenWords(verdict);
  if (valid === true) {
    if (asked) return 'Every guarantee asked for holds';
    if (unclaimedViolations(verdict).length > 0) return 'Nothing promised was broken';
    const isClaimed = results.some(({ claim }) => claim && !claim.required);
    return isClaimed ? 'Every promise held' : 'Every required guarantee holds';
  }
  if (!asked && !results.some(({ claim }) => claim)) {
    return verdict.suspended?.length
      ? 'No promise counts in this run'
      : 'Nothing was promised under these options';
  }
  return results.length === 0 ? 'Nothing could be judged' : 'Not enough evidence to tell';
}

/** Returns the verdict as a sentence that also mentions the evidence. */
export function answerInFull(verdict: Verdict): string {
  const { valid, asked, results } = verdict;
  const short = answer(verdict);
  if (valid === true) {
    if (asked) return 'Every guarantee that could be judged holds, with enough chances to fail.';
    return unclaimedViolations(verdict).length > 0 ? `${short}.` : `${short}, with enough chances to fail.`;
  }
  if (valid === false || !results.some(({ claim }) => claim)) return `${short}.`;
  const unsupported = showText(unsupportedIn(verdict).join(', '), 200);
  if (unsupported !== '') return `No violation was found, but ${unsupported} could not be checked.`;
  if (verdict.evidence && results.every(({ claim, holds }) => !claim || holds === true)) {
    return 'No violation was found, but there is too little evidence for a pass.';
  }
  return asked
    ? 'No violation was found, but not every guarantee could be judged.'
    : 'No broken promise was found, but not every promise could be judged.';
}

function brokenWords(verdict: Verdict): string {
  const { asked, faults } = verdict;
  const isBroken = ({ claim, holds }: GuaranteeResult): boolean => claim !== undefined && holds === false;
  const told = resultsToReport(verdict).filter(isBroken);
  // A weaker guarantee that nobody promised may say as much.
  const broken = told.length > 0 ? told : verdict.results.filter(isBroken);
  const required = broken.filter(({ claim }) => claim?.required).length;
  const claims = broken.length - required;
  if (broken.length === 0) {
    const kinds = new Set(faults.map(({ kind }) => kind));
    if (kinds.has(REPLICA_CRASH)) return 'A replica crashed';
    return kinds.has(NOT_JOINED) ? 'A node did not recover' : 'A node broke the protocol';
  }
  if (asked)
    return broken.length === 1 ? 'A guarantee is violated' : `${broken.length} guarantees are violated`;
  const parts = [
    claims > 0 && (claims === 1 ? 'A promise was broken' : `${claims} promises were broken`),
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
  const names = unclaimedViolations(verdict).map(({ guarantee }) => guarantee);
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
  return `Not ${claim}, and violated: ${shown.join(', ')}${more > 0 ? ` and ${pluralize(more, 'other')}` : ''}.`;
}

/** Maximum number of violated guarantees named in a headline. */
const MAX_NAMES = 3;

/**
 * Returns the first sentences of a report: that most operations were not served, if so, the verdict, and guarantees that
 * were violated but not promised. A broken promise comes first, and then the last part is left out.
 * @param most maximum number of violated guarantees to name
 */
export function headline(run: RunRecord, { inFull = false, most = MAX_NAMES } = {}): string {
  const { verdict } = run;
  const own = inFull ? answerInFull(verdict) : `${answer(verdict)}.`;
  const unserved = mostlyUnserved(run)?.sentence;
  const sentences = verdict.valid === false ? [own, unserved] : [unserved, own, besideWords(verdict, most)];
  const text = sentences.filter((sentence) => sentence !== undefined).join(' ');
  return inFull || text !== own ? text : answer(verdict);
}

/** Returns the word for a verdict in every format except JSON. */
export function verdictLabel(valid: Verdict['valid']): 'PASS' | 'FAIL' | 'UNKNOWN' {
  if (valid === 'unknown') return 'UNKNOWN';
  return valid ? 'PASS' : 'FAIL';
}
