import { type EventType, NEMESIS, type Value } from '../event.js';
import { HistoryError } from '../pair.js';
import type { ForeignEvent } from './foreign-event.js';
import { NotationReader } from './notation.js';
import { plainOf } from './plain-value.js';

/**
 * The end of a line in which `jepsen.util` logs an event: process, type, f, then the value and possibly an error, in
 * EDN.
 */
const EVENT = /(?:^|\s)(\d+|:nemesis)\s+:(invoke|ok|fail|info)\s+:(\S+)(.*)$/s;

/** Returns whether a line logs an event. */
export const isJepsenLogLine = (line: string): boolean => EVENT.test(line);

/**
 * Reads the events in a test's log (`INFO  jepsen.util - 3	:invoke	:cas	[4 0]`). The histories of etcd with which
 * Porcupine and the linearizability checker of Horn and Kroening are tested have this form. Other lines are skipped.
 * @throws HistoryError when the text after an event's `f` is not EDN
 */
export function readJepsenLog(text: string): ForeignEvent[] {
  const events: ForeignEvent[] = [];
  // A large file that is no such log is refused without a look at each line.
  if (!/\s:(?:invoke|ok|fail|info)\s/.test(text)) return events;
  let number = 0;
  for (const line of text.split(/\r?\n/)) {
    number++;
    const [, process, type, f, rest] = EVENT.exec(line) ?? [];
    if (process === undefined) continue;
    const isNemesis = process === ':nemesis';
    // For a nemesis, a keyword describes the action: `:majority`, `:network-healed`.
    const { value, error } = valueAndError(rest as string, isNemesis ? 'ok' : (type as EventType), number);
    events.push({
      line: number,
      process: isNemesis ? NEMESIS : Number(process),
      type: type as EventType,
      ...(f !== undefined && { f }),
      value,
      ...(error !== undefined && { error }),
    });
  }
  return events;
}

/** Reads the text after `f`. If an operation did not end in `ok`, a keyword in the place of the value is the reason. */
function valueAndError(rest: string, type: EventType, line: number): { value: Value; error?: Value } {
  const reader = new NotationReader(rest, 'edn', line);
  const first = reader.peek();
  if (first === '')
    throw new HistoryError(line, 'the line ends before the value of the event: is it all there?');
  const value = reader.read();
  if (first === ':' && (type === 'fail' || type === 'info')) return { value: null, error: plainOf(value) };
  const error = reader.peek() === '' ? null : plainOf(reader.read());
  // Some tools add hints about the order of writes; they are not errors.
  return error === null || error === 'hint' ? { value } : { value, error };
}
