import type { Never, Shows } from '../../src/api/experiment.js';
import { inSentence, titleOf } from '../run/words/guarantee-words.js';

/** Says in a few words what a design must show. */
export function showsWords(shows: Shows): string {
  return 'what' in shows
    ? shows.what
    : `${shows.kinds.join(' or ')} (${inSentence(titleOf(shows.guarantee))})`;
}

/** Says in a few words what a design must never show. */
export function neverWords(never: Never): string {
  return typeof never === 'string'
    ? inSentence(titleOf(never))
    : `the rule that this never happens: ${never.what}`;
}
