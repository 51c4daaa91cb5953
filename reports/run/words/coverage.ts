import { NOT_LOOKED_FOR } from '../../../src/checkers/checker.js';
import type { Verdict } from '../../../src/checkers/verdict.js';
import { showText } from '../../words/show-value.js';

/** Maximum number of guarantees named as timed out; the others are counted. */
const MAX_TIMED_OUT = 4;

/** Returns the claimed or requested guarantees that cannot be checked on this data type or workload. */
export function unsupportedIn({ judgements }: Verdict): string[] {
  return judgements
    .filter(({ promise, evidence }) => promise && evidence.what === NOT_LOOKED_FOR)
    .map(({ guarantee }) => guarantee);
}

/** Says which names were mapped to counterparts and which guarantees were not checked, a sentence each. */
export function coverageWords(verdict: Verdict): string[] {
  const mapped = verdict.judgements.flatMap(({ guarantee, promise }) =>
    promise?.mappedFrom ? `${promise.mappedFrom.join(', ')} as ${guarantee}` : [],
  );
  const unsupported = unsupportedIn(verdict);
  const timedOut = verdict.judgements.filter((result) => result.timedOut).map(({ guarantee }) => guarantee);
  const more = timedOut.length > MAX_TIMED_OUT ? ` and ${timedOut.length - MAX_TIMED_OUT} more` : '';
  return [
    mapped.length > 0 && `Mapped to this data type: checked ${mapped.join('; ')}.`,
    unsupported.length > 0 && `Not checked: ${unsupported.join(', ')}.`,
    timedOut.length > 0 &&
      `Not decided before the timeout: ${timedOut.slice(0, MAX_TIMED_OUT).join(', ')}${more}.`,
  ].flatMap((sentence) => (sentence ? showText(sentence, 1_000) : []));
}
