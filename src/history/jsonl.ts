import { createReadStream } from 'node:fs';
import type { Readable } from 'node:stream';
import { createGunzip } from 'node:zlib';
import { consumerFields } from './consumer-events.js';
import type { ExactValues, HistoryEvent, Value } from './event.js';
import { eventOf, show } from './event-of.js';
import { formatEdn } from './format-edn.js';
import { Digits, formatJson } from './format-json.js';
import { LineWriter } from './line-writer.js';
import { digitsOf, textOfValue } from './long-fraction.js';
import type { History } from './operation.js';
import { HistoryError } from './history-error.js';
import { LineScanner } from './line-scanner.js';
import { HistoryBuilder } from './pair.js';
import { hasLargeNumber, hasLongFraction, parseJson } from './parse-json.js';

/**
 * Formats an event as one line, without the line break. The fields have a fixed order, so equal events have equal
 * bytes. `edn` holds exact values as texts; the first event of a file has it, if only empty, where any other event has
 * exact values.
 */
export function formatEvent(event: HistoryEvent): string {
  const { index, process, type, f, key, value, time, node, user, error, final, untimed, exact, source } =
    event;
  const edn = exact && ednOf(exact);
  return formatJson({
    index,
    process,
    type,
    f,
    key: key === undefined ? undefined : textOfValue(key),
    value: withNumbers(value),
    edn,
    time,
    node,
    user,
    error,
    final,
    untimed,
    source,
    ...(event.consumer && consumerFields(event.consumer)),
  });
}

const ednOf = ({ key, value }: ExactValues): { readonly key?: string; readonly value?: string } => ({
  ...(key !== undefined && { key: formatEdn(key) }),
  ...(value !== undefined && { value: formatEdn(value) }),
});

/** Returns a value in which numbers that no double holds are numbers for JSON, and no longer texts. */
function withNumbers(value: Value): unknown {
  if (typeof value === 'string') {
    const digits = digitsOf(value);
    return digits === undefined ? textOfValue(value) : new Digits(digits);
  }
  if (typeof value !== 'object' || value === null) return value;
  if (Array.isArray(value)) {
    const items = value as readonly Value[];
    return items.some((item) => withNumbers(item) !== item) ? items.map(withNumbers) : items;
  }
  const entries = Object.entries(value);
  return entries.some(([name, item]) => textOfValue(name) !== name || withNumbers(item) !== item)
    ? Object.fromEntries(entries.map(([name, item]) => [textOfValue(name), withNumbers(item)]))
    : value;
}

/**
 * Reads one line of a history. Histories of other tools may lack `index` (it is then the line's position from 0), may
 * have `key: null` or none for their only register, and may have a plain text as an error.
 * @param line number of the line, from 1
 * @throws HistoryError when the line is not an event
 */
export function parseEvent(text: string, line: number): HistoryEvent {
  if (isClearlyNoEvent(text)) {
    const beginning = text.trimStart().slice(0, 60).trimEnd();
    throw new HistoryError(
      line,
      `an event must be an object, but is ${beginning}${text.length > 60 ? '…' : ''}.`,
    );
  }
  let json: unknown;
  try {
    json = parseJson(text);
  } catch (error) {
    if (error instanceof RangeError) throw new HistoryError(line, `${error.message}.`);
    throw new HistoryError(line, `not JSON (${(error as Error).message}): ${show(text)}`);
  }
  return eventOf(json, line);
}

/** Number of characters that take noticeable time to parse. */
const MANY = 1_000_000;

/**
 * Returns whether the beginning of a line shows that it is no event: the exact value of 100 MB of digits, or as many
 * brackets, would take seconds to parse.
 */
const isClearlyNoEvent = (text: string): boolean =>
  /^\s*-?\d/.test(text) || (text.length > MANY && !/^\s*\{/.test(text));

/** Complete lines of a file, each with its line break. `torn` is what follows the last one, known once the file has ended. */
interface Lines {
  readonly lines: Buffer;
  readonly torn?: string;
  /** Beginning of the line that follows them, if it has more than `LONGEST_LINE` bytes. */
  readonly tooLong?: string;
}

/** Maximum length of a line, in bytes: about as much as a string can hold. */
const LONGEST_LINE = 2 ** 28;

const NO_LINES = Buffer.alloc(0);

/**
 * Reads a file's lines in batches, so that a long history does not need a promise for each line. Only "\n" ends a line:
 * other characters that Unicode calls line breaks may be part of a JSON text.
 */
async function* linesOf(path: string): AsyncGenerator<Lines> {
  const file = createReadStream(path, { highWaterMark: 1 << 18 });
  const bytes: Readable = path.endsWith('.gz') ? file.pipe(createGunzip()) : file;
  if (bytes !== file) file.once('error', (error) => bytes.destroy(error));
  // The parts of a line are joined once, when it is complete: joined one by one, a long line would take quadratic time.
  let torn: Buffer[] = [];
  let length = 0;
  for await (const chunk of bytes as AsyncIterable<Buffer>) {
    const end = chunk.lastIndexOf('\n') + 1;
    if (end > 0) {
      yield { lines: Buffer.concat([...torn, chunk.subarray(0, end)]) };
      torn = [];
      length = 0;
    }
    torn.push(chunk.subarray(end));
    length += chunk.length - end;
    if (length > LONGEST_LINE) {
      yield { lines: NO_LINES, tooLong: String(torn[0]) };
      return;
    }
  }
  if (length > 0) yield { lines: NO_LINES, torn: Buffer.concat(torn).toString() };
}

/** Number of lines in another form than ours after which the rest of a batch is taken for such lines, too. */
const MAX_OTHERS = 100;

/**
 * Reads the events of the scanner's lines, and returns the number of lines in the file so far. Empty lines are skipped.
 * @param before number of lines before them
 */
function readLines(scanner: LineScanner, before: number, found: (event: HistoryEvent) => void): number {
  let line = before;
  for (let others = 0; scanner.hasMore; line++) {
    const event = scanner.next(line);
    if (event) {
      found(event);
      continue;
    }
    const text = ++others > MAX_OTHERS ? scanner.rest() : scanner.line();
    for (const one of parseLines(text, line)) found(one);
    line += countLines(text) - 1;
  }
  return line;
}

/**
 * Parses events from lines in any form. They are parsed as one JSON array, which takes two thirds of the time of parsing
 * each line. If that fails, or if numbers would be rounded, they are parsed line by line, which also finds the
 * malformed line.
 * @param before number of lines before them
 */
function parseLines(text: string, before: number): HistoryEvent[] {
  let line = before;
  const together = hasLongFraction(text) ? undefined : asArray(text);
  if (together && !together.some(hasLargeValue)) return together.map((json) => eventOf(json, ++line));
  return text.split('\n').flatMap((one) => {
    line++;
    return one.trim() === '' ? [] : [parseEvent(one, line)];
  });
}

const hasLargeValue = (json: unknown): boolean =>
  hasLargeNumber((json as Readonly<Record<string, unknown>> | null)?.['value']);

/** Parses lines as one array; returns undefined unless there is one JSON value for each line. */
function asArray(lines: string): readonly unknown[] | undefined {
  try {
    const values = JSON.parse(`[${lines.replaceAll('\n', ',')}]`) as readonly unknown[];
    return values.length === countLines(lines) ? values : undefined;
  } catch {
    return undefined;
  }
}

function countLines(text: string): number {
  let count = 1;
  for (let index = text.indexOf('\n'); index >= 0; index = text.indexOf('\n', index + 1)) count++;
  return count;
}

function isJson(text: string): boolean {
  try {
    JSON.parse(text);
    return true;
  } catch {
    return false;
  }
}

/** Reads the events of a file, many of them between two waits for the disk. */
async function* batchesOf(path: string): AsyncGenerator<HistoryEvent[]> {
  const scanner = new LineScanner();
  let line = 0;
  try {
    for await (const { lines, torn, tooLong } of linesOf(path)) {
      if (tooLong !== undefined) {
        throw new HistoryError(
          line + 1,
          `expected an event, but the line has more than ${LONGEST_LINE} bytes: ${show(tooLong)}.`,
        );
      }
      if (torn === undefined) {
        const events: HistoryEvent[] = [];
        scanner.begin(lines);
        line = readLines(scanner, line, (event) => events.push(event));
        yield events;
        continue;
      }
      if (isClearlyNoEvent(torn) || isJson(torn)) yield [parseEvent(torn, ++line)];
      else if (line === 0) throw new HistoryError(1, `expected an event, but the file is ${show(torn)}.`);
    }
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code?.startsWith('Z_')) {
      throw new HistoryError(line + 1, `the compressed file is damaged (${(error as Error).message}).`);
    }
    throw error;
  }
}

/**
 * Reads a history file (also `.gz`) event by event. The last line may be torn, as after a crash of the controller, and
 * is then skipped. Any other malformed line is an error.
 * @throws HistoryError with the line's number
 */
export async function* readEvents(path: string): AsyncGenerator<HistoryEvent> {
  for await (const events of batchesOf(path)) yield* events;
}

/**
 * Reads a history file and joins its events to operations. Events are not kept in memory once they are joined.
 * @throws HistoryError when a line is malformed or does not fit those before it
 */
export async function readHistory(path: string): Promise<History> {
  const builder = new HistoryBuilder();
  for await (const events of batchesOf(path)) {
    for (const event of events) builder.add(event);
  }
  return builder.finish();
}

/** Appends events to a file, so that their history can be judged even if the controller dies. */
export class HistoryWriter extends LineWriter {
  append(event: HistoryEvent): void {
    this.appendLine(formatEvent(event));
  }
}
