import { NOT_LOOKED_FOR } from '../../../src/checkers/checker.js';
import type { Judgement } from '../../../src/checkers/verdict.js';
import { formatCount } from '../../words/quantity.js';
import { showText } from '../../words/show-value.js';

/**
 * Says how many chances a guarantee had to fail, such as `51 operations after the last fault had healed`, or that it was
 * not checked.
 */
export function chancesWords({ chances, what }: Judgement['evidence']): string {
  return what === NOT_LOOKED_FOR ? what : `${formatCount(chances)} ${showText(what, 120)}`;
}
