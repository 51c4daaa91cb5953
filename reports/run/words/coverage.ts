import { NOT_LOOKED_FOR } from '../../../src/api/checker.js';
import type { Verdict } from '../../../src/api/verdict.js';
import { showText } from '../../../src/base/escape.js';

/** Maximum number of guarantees named as timed out; the others are counted. */
const MAX_TIMED_OUT = 4;

/** Returns the claimed or requested guarantees that cannot be checked on this data type or workload. */
export function unsupportedIn({ results }: Verdict): string[] {
  return results
    .filter(({ claim, evidence }) => claim && evidence.what === NOT_LOOKED_FOR)
    .map(({ guarantee }) => guarantee);
}

/** Says which names were mapped to counterparts and which guarantees were not checked, a sentence each. */
export function coverageWords(verdict: Verdict): string[] {
  const mapped = verdict.results.flatMap(({ guarantee, claim }) =>
    claim?.mappedFrom ? `${claim.mappedFrom.join(', ')} as ${guarantee}` : [],
  );
  const unsupported = unsupportedIn(verdict);
  const timedOut = verdict.results.filter((result) => result.timedOut).map(({ guarantee }) => guarantee);
  const more = timedOut.length > MAX_TIMED_OUT ? ` and ${timedOut.length - MAX_TIMED_OUT} more` : '';
  return [
    mapped.length > 0 && `Mapped to this data type: checked ${mapped.join('; ')}.`,
    unsupported.length > 0 && `Not checked: ${unsupported.join(', ')}.`,
    timedOut.length > 0 &&
      `Not decided before the timeout: ${timedOut.slice(0, MAX_TIMED_OUT).join(', ')}${more}.`,
  ].flatMap((sentence) => (sentence ? showText(sentence, 1_000) : []));
}
