// The text format of Plume, PolySI and AWDIT: one `r(KEY,VALUE,SESSION,TRANSACTION)` or `w(…)` per line.

import { HistoryError } from '../event.js';
import { excerpt } from '../json.js';
import { parseInteger, type SessionTransaction, type Step } from './sessions.js';

const STEP = /^([rw])\((\d+),(\d+),(\d+),(-?\d+)\)\s*$/;

/** The transaction number of all aborted transactions. */
const ABORTED = '-1';

/** Returns whether a text starts like this format. */
export const isPlume = (text: string): boolean => /^[rw]\(\d+,\d+,\d+,-?\d+\)\s*(?:\n|$)/.test(text);

/**
 * Parses a file in this format. Consecutive aborted steps of a session are treated as one transaction.
 * @throws HistoryError if a line is malformed
 */
export function readPlume(text: string): SessionTransaction[] {
  const transactions: (SessionTransaction & { readonly steps: Step[] })[] = [];
  const known = new Map<string, (typeof transactions)[number]>();
  let line = 0;
  /** Session and transaction number of the previous line. */
  let last = '';
  let steps: Step[] = [];
  for (const lineText of text.split('\n')) {
    line++;
    const match = STEP.exec(lineText);
    if (!match) {
      if (lineText.trim() === '') continue;
      throw new HistoryError(
        line,
        `expected a read or write such as r(KEY,VALUE,SESSION,TRANSACTION), with integers, but found ${excerpt(lineText)}.`,
      );
    }
    const [, name, key = '', value = '', session = '', number = ''] = match;
    const id = `${session} ${number}`;
    if (id !== last) {
      last = id;
      let transaction = number === ABORTED ? undefined : known.get(id);
      if (!transaction) {
        transaction = { line, session: parseInteger(session), isCommitted: number !== ABORTED, steps: [] };
        transactions.push(transaction);
        known.set(id, transaction);
      }
      steps = transaction.steps;
    }
    steps.push([name === 'r' ? 'r' : 'w', parseInteger(key), parseInteger(value)]);
  }
  return transactions;
}
