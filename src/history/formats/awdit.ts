// The text format of AWDIT's test suite: one `r KEY VALUE` or `w KEY VALUE` per line, a line of `-` between
// transactions, and a line of `=` between sessions.

import { HistoryError } from '../event.js';
import { excerpt } from '../json.js';
import { parseInteger, type SessionTransaction, type Step } from './sessions.js';

const STEP = /^([rw])\s+(\d+)\s+(\d+)$/;

/** Returns whether a text starts like this format. */
export const isAwdit = (text: string): boolean =>
  /^[rw][^\S\n]+\d+[^\S\n]+\d+\s*(?:$|[rw][^\S\n]+\d|-+\s|=+\s)/.test(text);

/**
 * Parses a file in this format.
 * @throws HistoryError if a line is malformed
 */
export function readAwdit(text: string): SessionTransaction[] {
  const transactions: SessionTransaction[] = [];
  let session = 0;
  let steps: Step[] | undefined;
  for (const [index, raw] of text.split('\n').entries()) {
    const line = index + 1;
    const trimmed = raw.trim();
    const [, name, key = '', value = ''] = STEP.exec(trimmed) ?? [];
    if (name !== undefined) {
      if (!steps) transactions.push({ line, session, isCommitted: true, steps: (steps = []) });
      steps.push([name === 'r' ? 'r' : 'w', parseInteger(key), parseInteger(value)]);
    } else if (/^(?:-+|=+)$/.test(trimmed)) {
      steps = undefined;
      if (trimmed.startsWith('=')) session++;
    } else if (trimmed !== '') {
      throw new HistoryError(
        line,
        `expected "r KEY VALUE" or "w KEY VALUE" with integers, a line of "-" between transactions or a line of "=" between sessions, but found ${excerpt(trimmed)}.`,
      );
    }
  }
  return transactions;
}
