import type { SuspendedClaims } from '../../../src/api/verdict.js';
import { showText } from '../../../src/base/escape.js';
import { titleOf } from './guarantee-words.js';

/** Says which promises do not count in a run, and which of its faults is the reason. */
export function suspendedSentence({ fault, guarantees, because }: SuspendedClaims): string {
  const titles = guarantees.map((guarantee) => titleOf(guarantee));
  const list = new Intl.ListFormat('en-GB').format(titles);
  return `Not promised under faults of kind ${showText(fault, 40)}, because ${showText(because, 300)}: ${list}.`;
}
