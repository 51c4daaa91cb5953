import { HistoryError } from '../../history-error.js';
import type { Value } from '../../event.js';
import { show } from '../foreign-event.js';
import { NotationReader } from '../notation.js';
import { nameOf } from '../plain-value.js';
import type { SessionTransaction, Step } from './session-transaction.js';

/** Returns whether a text is such JSON: `data`, or the whole, has transactions in two lists. */
export const isDbcopJson = (text: string): boolean =>
  /^(?:\{[^]*?"data"\s*:\s*)?\[\s*(?:\[\s*\]\s*,\s*)*\[\s*\{\s*"(?:events|committed|success)"/.test(text);

/**
 * Reads DBCop's JSON: a list of sessions, each a list of transactions `{"events": […], "committed": true}`, alone or as
 * `data` beside other fields. An event is `{"write": true, "variable": 1, "value": 2, "success": true}`, as DBCop had it
 * in 2019, or `{"Write": {"variable": 1, "version": 2}}`, or `["w", 1, 2]`.
 * @throws HistoryError when there is anything else
 */
export function readDbcopJson(text: string): SessionTransaction[] {
  const sessions = sessionsOfLine(text);
  if (sessions)
    return sessions.flatMap((one, session) => one.map((value) => transactionOf(value, session, 1)));
  const reader = new NotationReader(text, 'json');
  if (reader.peek() !== '{') return sessionsIn(reader);
  const { line } = reader;
  const transactions: SessionTransaction[] = [];
  reader.enter();
  while (!reader.leaves('{', line)) {
    if (nameOf(reader.readName()) === 'data') transactions.push(...sessionsIn(reader));
    else reader.read();
  }
  return transactions;
}

/**
 * Returns the sessions of a file of one line, as programs write it. The JSON parser knows no lines, and rounds long numbers,
 * but takes a tenth of the time. Returns undefined where it cannot do.
 */
function sessionsOfLine(text: string): readonly (readonly Value[])[] | undefined {
  if (/\n\s*\S|\d{16}/.test(text)) return undefined;
  try {
    const whole = JSON.parse(text) as Value;
    const sessions = Array.isArray(whole) ? (whole as readonly Value[]) : fieldsOf(whole)['data'];
    const isWhole = Array.isArray(sessions) && (sessions as readonly Value[]).every(Array.isArray);
    return isWhole ? (sessions as readonly (readonly Value[])[]) : undefined;
  } catch {
    return undefined;
  }
}

function sessionsIn(reader: NotationReader): SessionTransaction[] {
  const transactions: SessionTransaction[] = [];
  let session = 0;
  for (const _ of itemsOf(reader, 'a list of sessions')) {
    for (const line of itemsOf(reader, 'a session, which is a list of transactions')) {
      transactions.push(transactionOf(reader.read(), session, line));
    }
    session++;
  }
  return transactions;
}

/** Enters a list, and yields the line of each item, which must then be read. */
function* itemsOf(reader: NotationReader, what: string): Generator<number> {
  const opener = reader.peek();
  const { line } = reader;
  if (opener !== '[') throw new HistoryError(line, `expected ${what}, but found ${show(reader.read())}.`);
  reader.enter();
  while (!reader.leaves('[', line)) yield reader.line;
}

function transactionOf(value: Value, session: number, line: number): SessionTransaction {
  const { events, committed, success } = fieldsOf(value);
  const isCommitted = committed ?? success;
  if (!Array.isArray(events) || typeof isCommitted !== 'boolean') {
    throw new HistoryError(
      line,
      `expected a transaction with "events" and "committed" (or "success"), but found ${show(value)}.`,
    );
  }
  const steps = (events as readonly Value[]).flatMap((event) => stepOf(event, isCommitted, line));
  return { line, session, isCommitted, steps };
}

/** Returns the read or write of an event, unless it failed in a transaction that was committed. */
function stepOf(event: Value, isCommitted: boolean, line: number): readonly Step[] {
  const { write, variable, value, success, Read, Write } = fieldsOf(event);
  if (typeof write === 'boolean' && variable !== undefined && value !== undefined) {
    return isCommitted && success === false ? [] : [[write ? 'w' : 'r', variable, value]];
  }
  const [name, key, version] = Array.isArray(event)
    ? (event as readonly Value[])
    : [
        Write === undefined ? 'r' : 'w',
        fieldsOf(Write ?? Read)['variable'],
        fieldsOf(Write ?? Read)['version'],
      ];
  const isWhole = key !== undefined && version !== undefined && (name === 'r' || version !== null);
  if ((name === 'r' || name === 'w') && isWhole) return [[name, key, version]];
  throw new HistoryError(
    line,
    `expected an event such as {"Write": {"variable": 1, "version": 2}} or {"write": true, "variable": 1, "value": 2, "success": true}, but found ${show(event)}.`,
  );
}

const fieldsOf = (value: Value | undefined): Readonly<Record<string, Value | undefined>> =>
  typeof value === 'object' && value !== null && !Array.isArray(value)
    ? (value as Readonly<Record<string, Value>>)
    : {};
