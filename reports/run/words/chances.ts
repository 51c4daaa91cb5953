import { NOT_LOOKED_FOR } from '../../../src/api/checker.js';
import type { GuaranteeResult } from '../../../src/api/verdict.js';
import { showText } from '../../../src/base/escape.js';
import { formatCount } from '../../../src/base/format.js';

/**
 * Says how many chances a guarantee had to fail, such as `51 operations after the last fault had healed`, or that it was
 * not checked.
 */
export function chancesWords({ checked, what }: GuaranteeResult['evidence']): string {
  return what === NOT_LOOKED_FOR ? what : `${formatCount(checked)} ${showText(what, 120)}`;
}
