import { isDbcopBinary, readDbcopBinary } from './dbcop-binary.js';
import { isDbcopJson, readDbcopJson } from './dbcop-json.js';
import { isDbcopText, readDbcopText } from './dbcop-text.js';
import type { SessionTransaction } from './session-transaction.js';

/** Returns whether a text is one of the three kinds of files that DBCop writes and reads. */
export const isDbcop = (text: string): boolean =>
  isDbcopBinary(text) || isDbcopJson(text) || isDbcopText(text);

/**
 * Reads a history of DBCop.
 * @throws HistoryError when it is malformed
 */
export function readDbcop(text: string): SessionTransaction[] {
  if (isDbcopBinary(text)) return readDbcopBinary(text);
  return /^\s*(?:\{|\[\s*(?:\[|\]|$))/.test(text) ? readDbcopJson(text) : readDbcopText(text);
}
