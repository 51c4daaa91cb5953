import { HistoryError } from '../../history-error.js';
import type { Value } from '../../event.js';
import type { SessionTransaction, Step } from './session-transaction.js';

/** Returns whether a text of one character per byte is such a file: a text in it has the time at which it was recorded. */
export const isDbcopBinary = (text: string): boolean =>
  text.slice(0, 8).includes('\0') && /\0\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d/.test(text);

/**
 * Reads the binary histories of DBCop as of 2019, which AWDIT reads too (`history.bincode`): numbers of eight bytes, the lowest
 * first, and lists and texts after their lengths.
 * @param text one character per byte
 * @throws HistoryError when the file ends too early
 */
export function readDbcopBinary(text: string): SessionTransaction[] {
  const bytes = Buffer.from(text, 'latin1');
  let at = 0;
  const take = (length: number): number => {
    const from = at;
    at += length;
    if (at <= bytes.length) return from;
    throw new HistoryError(
      1,
      `the file ends at byte ${bytes.length}, but more was expected: is it all there?`,
    );
  };
  const flag = (): boolean => bytes[take(1)] === 1;
  const whole = (): Value => {
    const number = bytes.readBigUInt64LE(take(8));
    return number <= Number.MAX_SAFE_INTEGER ? Number(number) : number;
  };
  function* each(): Generator<number> {
    const length = Number(whole());
    for (let item = 0; item < length; item++) yield item;
  }
  // The parameters with which it was recorded, a remark, and when it began and ended.
  take(5 * 8);
  for (let texts = 0; texts < 3; texts++) take(Number(whole()));
  const transactions: SessionTransaction[] = [];
  for (const session of each()) {
    for (const _ of each()) {
      const events: { readonly step: Step; readonly isDone: boolean }[] = [];
      for (const _event of each()) {
        const name = flag() ? 'w' : 'r';
        events.push({ step: [name, whole(), whole()], isDone: flag() });
      }
      const isCommitted = flag();
      const steps = events.filter(({ isDone }) => isDone || !isCommitted).map(({ step }) => step);
      transactions.push({ line: 1, session, isCommitted, steps });
    }
  }
  return transactions;
}
