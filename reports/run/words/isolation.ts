import type { Verdict } from '../../../src/api/verdict.js';
import { latticeOf } from '../../../src/check/pipeline/lattice.js';
import type { IsolationGuarantee } from '../../../src/check/transaction/levels.js';
import { inSentence, titleOf } from './guarantee-words.js';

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
