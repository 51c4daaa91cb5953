import { NOT_LOOKED_FOR } from '../../../src/checkers/checker.js';
import type { Judgement } from '../../../src/checkers/verdict.js';
import { counted, formatCount } from '../../words/quantity.js';
import { showText } from '../../words/show-value.js';

/**
 * Says how many chances a guarantee had to fail, such as `51 operations after the last fault had healed`, or that it was
 * not checked.
 */
export function chancesWords({ chances, what }: Judgement['evidence']): string {
  return what === NOT_LOOKED_FOR ? what : `${formatCount(chances)} ${showText(what, 120)}`;
}

/** Describes the evidence for a guarantee, including the missing items of queues that were not counted as lost. */
export function describeEvidence({ evidence, facts }: Judgement): string {
  const excused = facts?.['perhapsLost'];
  if (typeof excused !== 'number' || excused === 0) return chancesWords(evidence);
  return `${chancesWords(evidence)}; ${counted(excused, 'missing item')} excused by dequeues with unknown outcomes`;
}
