import { HistoryError } from '../../history-error.js';
import { show } from '../foreign-event.js';
import { type SessionTransaction, type Step, wholeOf } from './session-transaction.js';

const STEP = /^([rw])\s+(\d+)\s+(\d+)$/;

/** Returns whether a text begins with a read or write of this format, and then has another one or ends a transaction. */
export const isAwdit = (text: string): boolean =>
  /^[rw][^\S\n]+\d+[^\S\n]+\d+\s*(?:$|[rw][^\S\n]+\d|-+\s|=+\s)/.test(text);

/**
 * Reads the text format in which AWDIT has its own tests: a read `r KEY VALUE` or write `w KEY VALUE` per line, a line of `-`
 * between transactions, and one of `=` between sessions.
 * @throws HistoryError when a line is anything else
 */
export function readAwdit(text: string): SessionTransaction[] {
  const transactions: SessionTransaction[] = [];
  let session = 0;
  let steps: Step[] | undefined;
  for (const [index, raw] of text.split('\n').entries()) {
    const line = index + 1;
    const one = raw.trim();
    const [, name, key = '', value = ''] = STEP.exec(one) ?? [];
    if (name !== undefined) {
      if (!steps) transactions.push({ line, session, isCommitted: true, steps: (steps = []) });
      steps.push([name === 'r' ? 'r' : 'w', wholeOf(key), wholeOf(value)]);
    } else if (/^(?:-+|=+)$/.test(one)) {
      steps = undefined;
      if (one.startsWith('=')) session++;
    } else if (one !== '') {
      throw new HistoryError(
        line,
        `expected a read or write such as r KEY VALUE, with whole numbers, a line of "-" between transactions or one of "=" between sessions, but found ${show(one)}.`,
      );
    }
  }
  return transactions;
}
