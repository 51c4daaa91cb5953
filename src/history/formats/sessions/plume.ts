import { HistoryError } from '../../history-error.js';
import { show } from '../foreign-event.js';
import { type SessionTransaction, type Step, wholeOf } from './session-transaction.js';

const STEP = /^([rw])\((\d+),(\d+),(\d+),(-?\d+)\)\s*$/;

/** Number of every transaction that was aborted. */
const ABORTED = '-1';

/** Returns whether a text begins with a read or write of this format. */
export const isPlume = (text: string): boolean => /^[rw]\(\d+,\d+,\d+,-?\d+\)\s*(?:\n|$)/.test(text);

/**
 * Reads the text format of Plume, PolySI and AWDIT. Each line is a read or write: `r(KEY,VALUE,SESSION,TRANSACTION)`. The
 * reads and writes of aborted transactions have the transaction -1; those that follow each other are taken for one.
 * @throws HistoryError when a line is anything else
 */
export function readPlume(text: string): SessionTransaction[] {
  const transactions: (SessionTransaction & { readonly steps: Step[] })[] = [];
  const known = new Map<string, (typeof transactions)[number]>();
  let line = 0;
  /** Session and number of the transaction of the line before. */
  let last = '';
  let steps: Step[] = [];
  for (const one of text.split('\n')) {
    line++;
    const found = STEP.exec(one);
    if (!found) {
      if (one.trim() === '') continue;
      throw new HistoryError(
        line,
        `expected a read or write such as r(KEY,VALUE,SESSION,TRANSACTION), with whole numbers, but found ${show(one)}.`,
      );
    }
    const [, name, key = '', value = '', session = '', number = ''] = found;
    const id = `${session} ${number}`;
    if (id !== last) {
      last = id;
      let transaction = number === ABORTED ? undefined : known.get(id);
      if (!transaction) {
        transaction = { line, session: wholeOf(session), isCommitted: number !== ABORTED, steps: [] };
        transactions.push(transaction);
        known.set(id, transaction);
      }
      steps = transaction.steps;
    }
    steps.push([name === 'r' ? 'r' : 'w', wholeOf(key), wholeOf(value)]);
  }
  return transactions;
}
