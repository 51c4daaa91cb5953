// Jepsen's log output, such as `INFO jepsen.util - 3 :invoke :cas [4 0]`. The etcd histories in the test suites of
// Porcupine and of Horn and Kroening's checker use this format.

import { toPlainJson } from '../edn.js';
import { type EventType, HistoryError, NEMESIS, type Value } from '../event.js';
import { NotationReader } from '../parser.js';
import type { ForeignEvent } from './foreign-event.js';

/** Matches the end of a line that logs an event: process, type, f, and then the value and an optional error in EDN. */
const EVENT = /(?:^|\s)(\d+|:nemesis)\s+:(invoke|ok|fail|info)\s+:(\S+)(.*)$/s;

/** Returns whether a line logs an event. */
export const isJepsenLogLine = (line: string): boolean => EVENT.test(line);

/**
 * Reads the events of a log, skipping all other lines.
 * @throws HistoryError if the text after an event's `f` is not EDN
 */
export function readJepsenLog(text: string): ForeignEvent[] {
  const events: ForeignEvent[] = [];
  // Rejects a large file of another format without splitting it into lines.
  if (!/\s:(?:invoke|ok|fail|info)\s/.test(text)) return events;
  for (const [index, lineText] of text.split(/\r?\n/).entries()) {
    const [, process, type, f, rest = ''] = EVENT.exec(lineText) ?? [];
    if (process === undefined) continue;
    const line = index + 1;
    const isNemesis = process === ':nemesis';
    // The nemesis uses keywords as values, such as `:majority` and `:network-healed`.
    const outcome = valueAndError(rest, isNemesis ? 'ok' : (type as EventType), line);
    events.push({
      line,
      process: isNemesis ? NEMESIS : Number(process),
      type: type as EventType,
      f,
      ...outcome,
    });
  }
  return events;
}

/** Parses the text after `f`. For `fail` and `info`, a keyword instead of the value is the error. */
function valueAndError(rest: string, type: EventType, line: number): { value: Value; error?: Value } {
  const reader = new NotationReader(rest, 'edn', line);
  const first = reader.peek();
  if (first === '') throw new HistoryError(line, 'unexpected end of line before the event value.');
  const value = reader.read();
  if (first === ':' && (type === 'fail' || type === 'info'))
    return { value: null, error: toPlainJson(value) };
  const error = reader.peek() === '' ? null : toPlainJson(reader.read());
  // Some tools append hints about the order of writes, which are not errors.
  return error === null || error === 'hint' ? { value } : { value, error };
}
