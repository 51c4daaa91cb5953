import { answer, answerInFull, besideWords } from './answer.js';
import { mostlyUnserved } from './mostly-unserved.js';
import type { RunRecord } from '../record.js';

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
