import { type Guarantee, isUnsupported } from '../../src/api/checker.js';
import type { GuaranteeResult, SuspendedClaims, Verdict } from '../../src/api/verdict.js';
import { showText } from '../../src/base/escape.js';
import { formatCount, humanize } from '../../src/base/format.js';
import { latticeOf } from '../../src/check/pipeline/hierarchy.js';
import { builtInChecker } from '../../src/check/pipeline/registry.js';
import type { IsolationGuarantee } from '../../src/check/transaction/model/levels.js';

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

/**
 * Says how many chances a guarantee had to fail, such as `51 operations after the last fault had healed`, or that it was
 * not checked.
 */
export function chancesWords({
  evidence: { checked, what },
  reason,
}: Pick<GuaranteeResult, 'evidence' | 'reason'>): string {
  return reason?.kind === 'unsupported' ? 'not checked' : `${formatCount(checked)} ${showText(what, 120)}`;
}

/** Maximum number of guarantees named as timed out; the others are counted. */
const MAX_TIMED_OUT = 4;

/** Returns the claimed or requested guarantees that cannot be checked on this data type or workload. */
export function unsupportedIn({ results }: Verdict): string[] {
  return results.filter((result) => result.claim && isUnsupported(result)).map(({ guarantee }) => guarantee);
}

/** Says which names were mapped to counterparts and which guarantees were not checked, a sentence each. */
export function coverageWords(verdict: Verdict): string[] {
  const mapped = verdict.results.flatMap(({ guarantee, claim }) =>
    claim?.mappedFrom ? `${claim.mappedFrom.join(', ')} as ${guarantee}` : [],
  );
  const unsupported = unsupportedIn(verdict);
  const timedOut = verdict.results
    .filter((result) => result.reason?.kind === 'timeout')
    .map(({ guarantee }) => guarantee);
  const more = timedOut.length > MAX_TIMED_OUT ? ` and ${timedOut.length - MAX_TIMED_OUT} more` : '';
  return [
    mapped.length > 0 && `Mapped to this data type: checked ${mapped.join('; ')}.`,
    unsupported.length > 0 && `Not checked: ${unsupported.join(', ')}.`,
    timedOut.length > 0 &&
      `Not decided before the timeout: ${timedOut.slice(0, MAX_TIMED_OUT).join(', ')}${more}.`,
  ].flatMap((sentence) => (sentence ? showText(sentence, 1_000) : []));
}

/** The levels that people know from their databases. */
const wellKnown: readonly IsolationGuarantee[] = [
  'read-uncommitted',
  'read-committed',
  'repeatable-read',
  'snapshot-isolation',
  'serializability',
  'strict-serializability',
];

/**
 * Returns which of the well-known levels of isolation a history has, and which not: `Isolation: snapshot isolation, but not
 * serializability.` Undefined if it was not judged by them, or if it has all.
 */
export function isolationSentence({ results }: Verdict): string | undefined {
  const known = results.filter(({ guarantee }) => (wellKnown as readonly string[]).includes(guarantee));
  const resultOf = (name: IsolationGuarantee): unknown =>
    known.find(({ guarantee }) => guarantee === name)?.holds;
  // Only selections by a condition make a difference between the two.
  const isSame = resultOf('repeatable-read') === resultOf('serializability');
  const checked = known.filter(({ guarantee }) => !isSame || guarantee !== 'repeatable-read');
  const { strongestHeld, weakestBroken } = latticeOf(checked);
  const open = checked.filter(({ holds, evidence }) => holds === 'unknown' && evidence.checked > 0);
  const list = (names: readonly string[], type: 'conjunction' | 'disjunction' = 'conjunction'): string =>
    new Intl.ListFormat('en-GB', { type }).format(names.map((name) => inSentence(titleOf(name))));
  if (weakestBroken.length > 0) {
    const held = strongestHeld.length === 0 ? '' : `${list(strongestHeld)}, but `;
    return `Isolation: ${held}not ${list(weakestBroken, 'disjunction')}.`;
  }
  if (open.length === 0) return undefined;
  const held = strongestHeld.length === 0 ? 'unknown' : list(strongestHeld);
  return `Isolation: ${held}. Undecided: ${list(open.map(({ guarantee }) => guarantee))}.`;
}

/** Says which promises do not count in a run, and which of its faults is the reason. */
export function suspendedSentence({ fault, guarantees, because }: SuspendedClaims): string {
  const titles = guarantees.map((guarantee) => titleOf(guarantee));
  const list = new Intl.ListFormat('en-GB').format(titles);
  return `Not promised under faults of kind ${showText(fault, 40)}, because ${showText(because, 300)}: ${list}.`;
}
