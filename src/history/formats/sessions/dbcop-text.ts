import { HistoryError } from '../../history-error.js';
import { show } from '../foreign-event.js';
import { type SessionTransaction, type Step, wholeOf } from './session-transaction.js';

const TRANSACTION = /\s*\[([^[\]]*)\](!?)\s*/y;
const STEP = /^([\p{L}\p{N}_]+)(:=|==)(\d+|\?)$/u;

/** Returns whether a text is of this format: its first line that is no comment begins with a transaction. */
export const isDbcopText = (text: string): boolean =>
  /^(?:(?:\/\/[^\n]*|-+)?\s*\n)*\s*\[\s*[\p{L}\p{N}_]+(?::=|==)[\d?]/u.test(text);

/**
 * Reads DBCop's text format (`.hist`): transactions such as `[x:=1 y==2 z==?]`, which write 1 and read 2 and nothing, with a
 * `!` after those that were aborted, a line of `-` between sessions, and comments after `//`.
 * @throws HistoryError when a line is anything else
 */
export function readDbcopText(text: string): SessionTransaction[] {
  const transactions: SessionTransaction[] = [];
  let session = 0;
  for (const [index, raw] of text.split('\n').entries()) {
    const [line, one] = [index + 1, raw.trim()];
    if (one === '' || one.startsWith('//')) continue;
    if (/^-+$/.test(one)) {
      session++;
      continue;
    }
    TRANSACTION.lastIndex = 0;
    while (TRANSACTION.lastIndex < one.length) {
      const from = TRANSACTION.lastIndex;
      const found = TRANSACTION.exec(one);
      if (!found) {
        throw new HistoryError(
          line,
          `expected a transaction such as [x:=1 y==2], a line of "-" between sessions or a comment after "//", but found ${show(one.slice(from))}.`,
        );
      }
      const [, steps = '', mark] = found;
      transactions.push({ line, session, isCommitted: mark === '', steps: stepsIn(steps, line) });
    }
  }
  return transactions;
}

const stepsIn = (text: string, line: number): Step[] =>
  text.split(/\s+/).flatMap((word): Step[] => {
    if (word === '') return [];
    const [, key, sign, value] = STEP.exec(word) ?? [];
    if (key === undefined || value === undefined || (sign === ':=' && value === '?')) {
      throw new HistoryError(
        line,
        `expected a write such as x:=1, or a read such as x==1 or x==?, but found ${show(word)}.`,
      );
    }
    return [[sign === ':=' ? 'w' : 'r', key, value === '?' ? null : wholeOf(value)]];
  });
