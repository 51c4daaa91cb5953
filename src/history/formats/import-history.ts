import { constants } from 'node:buffer';
import { open, readFile } from 'node:fs/promises';
import { createGunzip, gunzipSync } from 'node:zlib';
import type { HistoryEvent } from '../event.js';
import { readEvents, readHistory } from '../jsonl.js';
import type { History, Notations } from '../operation.js';
import { TimeOrderError } from '../history-error.js';
import { HistoryBuilder, HistoryError } from '../pair.js';
import { isTooDeep, TOO_DEEP } from '../nesting.js';
import { placeOf } from '../source-place.js';
import { columnsOf, readCsv } from './csv.js';
import { type EventOrder, orderEvents } from './event-order.js';
import { withFamiliarValues } from './familiar-values.js';
import type { ForeignEvent } from './foreign-event.js';
import { detectFormat, type FormatName, formats } from './format.js';
import { readJepsenLog } from './jepsen-log.js';
import { type Mapping, mapRecords, requireColumns } from './mapping.js';
import { withInvocations } from './missing-invocations.js';
import { withProcesses } from './missing-processes.js';
import { readRecords } from './records.js';
import { readAwdit } from './sessions/awdit.js';
import { readDbcop } from './sessions/dbcop.js';
import { readPlume } from './sessions/plume.js';
import { eventsOfSessions } from './sessions/session-transaction.js';
import { type SourceRules, translateEvents } from './translate-events.js';

/** Options for reading a file. What is not given is detected by the file's content. */
export interface ImportOptions {
  readonly format?: FormatName;
  /**
   * Names of the file's fields; not for logs. A file with a mapping is never taken for one of splitbrain's own
   * histories.
   */
  readonly mapping?: Mapping;
  /** True if values are `[key value]`, as in Jepsen's independent tests. */
  readonly independent?: boolean;
  /**
   * Meaning of a `cas` that failed. Default: for logs, that it compared unequal; for other files, that it did not
   * happen.
   */
  readonly failedCas?: SourceRules['failedCas'];
  /**
   * What determines real-time order if timestamps decrease in the file. By default the events are sorted by timestamp
   * if that is unambiguous, and the file is rejected otherwise.
   */
  readonly order?: EventOrder;
  /** Called with a sentence for the user when events were sorted, or their timestamps were ignored. */
  readonly onNote?: (note: string) => void;
}

/** Thrown when a file cannot be read as a history; the message says where, what was expected, and what there is. */
export class ImportError extends Error {
  override readonly name = 'ImportError';

  constructor(path: string, format: FormatName | undefined, text: string) {
    const known = formats.map(({ name, summary }) => `\n  ${name.padEnd(12)}${summary}`).join('');
    super(
      `${path}${format ? `, read as ${format}` : ''}: ${text}\nFormats, told by content unless named:${known}`,
    );
  }
}

/** Maximum size of a file: about as much as a string can hold. */
const MAX_BYTES = Math.min(constants.MAX_STRING_LENGTH, 2 ** 29 - 24);
/** Number of bytes by which the format is detected. */
const BEGINNING_BYTES = 2 ** 16;

/**
 * Reads a history of another tool or of splitbrain, also if it is compressed (`.gz`).
 * @throws ImportError with the line when it cannot be read; HistoryError for a history of splitbrain
 */
export async function importHistory(
  path: string,
  options: ImportOptions = {},
): Promise<{ readonly format: FormatName; readonly history: History }> {
  const format = await formatOf(path, options);
  if (format === 'jsonl') {
    try {
      return { format, history: await readHistory(path) };
    } catch (error) {
      // The streaming reader cannot sort. The general one, which holds all events in memory, can.
      if (!(error instanceof TimeOrderError)) throw error;
      return importHistory(path, { ...options, format: 'json' });
    }
  }
  const builder = new HistoryBuilder();
  const { events, notations } = await foreignEvents(path, format, options);
  for (const event of events) builder.add(event);
  return { format, history: { ...builder.finish(), ...(notations && { notations }) } };
}

/** Reads a history like `importHistory`, but event by event. */
export async function* importEvents(path: string, options: ImportOptions = {}): AsyncGenerator<HistoryEvent> {
  const format = await formatOf(path, options);
  yield* format === 'jsonl' ? readEvents(path) : (await foreignEvents(path, format, options)).events;
}

/**
 * Reads the events of a file's text.
 * @throws HistoryError with the line when it cannot be read
 */
export function parseEvents(
  text: string,
  format: Exclude<FormatName, 'jsonl'>,
  options: ImportOptions = {},
): Generator<HistoryEvent> {
  return parseText(text, format, options).events;
}

/** Events of a file, and the notation of their values if JSON lacks it. */
interface Parsed {
  readonly events: Generator<HistoryEvent>;
  readonly notations?: Notations;
}

function parseText(
  text: string,
  format: Exclude<FormatName, 'jsonl'>,
  { mapping = {}, independent, failedCas, order, onNote }: ImportOptions,
): Parsed {
  const ordered = orderEvents(readForeign(text, format, mapping), order);
  for (const note of ordered.notes) onNote?.(note);
  const familiar = withFamiliarValues(ordered.events);
  const events = withInvocations(withProcesses(familiar.events));
  if (events.length === 0 && format === 'csv') requireColumns(columnsOf(text), mapping);
  if (events.length === 0 && format === 'jepsen-log' && text.trim() !== '') {
    throw new HistoryError(1, 'there is no event in the file.');
  }
  const meaning = failedCas ?? (format === 'jepsen-log' ? 'compared-unequal' : 'did-not-happen');
  return { ...familiar, events: translateEvents(events, { failedCas: meaning, independent }) };
}

function readForeign(text: string, format: Exclude<FormatName, 'jsonl'>, mapping: Mapping): ForeignEvent[] {
  switch (format) {
    case 'jepsen-log':
      return readJepsenLog(text);
    case 'plume':
      return eventsOfSessions(readPlume(text));
    case 'dbcop':
      return eventsOfSessions(readDbcop(text));
    case 'awdit':
      return eventsOfSessions(readAwdit(text));
    case 'csv':
      return mapRecords(readCsv(text), mapping);
    case 'edn':
    case 'json':
      return mapRecords(readRecords(text, format), mapping);
  }
}

async function formatOf(
  path: string,
  { format, mapping, independent, order }: ImportOptions,
): Promise<FormatName> {
  if (format && format !== 'jsonl') return format;
  const beginning = await readBeginning(path);
  if (format) return /^\{[^\n]*"edn":\{/.test(beginning) ? 'json' : format;
  const isNamedOurs = beginning.trim() === '' || /\.jsonl(\.gz)?$/.test(path);
  const found = detectFormat(beginning) ?? (isNamedOurs ? 'jsonl' : undefined);
  if (!found) throw new ImportError(path, undefined, 'cannot tell what kind of history this is.');
  return found === 'jsonl' && (mapping ?? order ?? independent) ? 'json' : found;
}

async function readBeginning(path: string): Promise<string> {
  const file = await open(path);
  try {
    const { buffer, bytesRead } = await file.read(Buffer.alloc(BEGINNING_BYTES));
    const bytes = buffer.subarray(0, bytesRead);
    return textOf(path.endsWith('.gz') ? await unzipBeginning(bytes) : bytes);
  } finally {
    await file.close();
  }
}

/** Returns the text of a file; if it is a binary file, with one character per byte. */
const textOf = (bytes: Buffer): string =>
  bytes.toString(bytes.subarray(0, 8).includes(0) ? 'latin1' : 'utf8');

/** Unpacks the first bytes of a compressed file; returns nothing if they are damaged. */
async function unzipBeginning(bytes: Buffer): Promise<Buffer> {
  const unzip = createGunzip();
  const parts: Buffer[] = [];
  unzip.end(bytes);
  try {
    for await (const part of unzip as AsyncIterable<Buffer>) {
      parts.push(part);
      if (parts.length * part.length > BEGINNING_BYTES) break;
    }
  } catch {
    // The file continues after these bytes, or it is damaged; reading all of it will show which.
  }
  return Buffer.concat(parts);
}

async function foreignEvents(
  path: string,
  format: Exclude<FormatName, 'jsonl'>,
  options: ImportOptions,
): Promise<Parsed> {
  try {
    refuseBeginning(await readBeginning(path), format, options.mapping);
  } catch (error) {
    throw withPath(path, format, error);
  }
  const text = await readText(path, format);
  try {
    const parsed = parseText(text, format, options);
    return { ...parsed, events: explained(path, format, parsed.events) };
  } catch (error) {
    throw withPath(path, format, error);
  }
}

/**
 * Refuses a large file by its first lines, so that the rest need not be read.
 * @throws HistoryError that reading the whole file would throw, too
 */
function refuseBeginning(
  beginning: string,
  format: Exclude<FormatName, 'jsonl'>,
  mapping: Mapping = {},
): void {
  if (beginning.length < BEGINNING_BYTES / 2) return;
  const lines = beginning.slice(0, beginning.lastIndexOf('\n') + 1);
  try {
    readForeign(lines, format, mapping);
  } catch (error) {
    // The last line may only be cut off.
    const isCutOff = error instanceof HistoryError && error.line >= lines.split('\n').length - 1;
    if (!isCutOff && !(error as Error).message.includes('the file ends')) throw error;
  }
}

/** Yields the same events, and adds the file's name to errors. */
function* explained(
  path: string,
  format: FormatName,
  events: Generator<HistoryEvent>,
): Generator<HistoryEvent> {
  try {
    for (const event of events) {
      if (isTooDeep(event.value)) throw new HistoryError(placeOf(event), `${TOO_DEEP}.`);
      yield event;
    }
  } catch (error) {
    throw withPath(path, format, error);
  }
}

const withPath = (path: string, format: FormatName, error: unknown): unknown =>
  error instanceof HistoryError ? new ImportError(path, format, lowerLine(error.message)) : error;

/** Returns the message in the form that it has in the middle of a sentence. */
const lowerLine = (message: string): string => message.replace(/^Line/, 'line');

async function readText(path: string, format: FormatName): Promise<string> {
  try {
    const bytes = await readFile(path);
    const plain = path.endsWith('.gz') ? gunzipSync(bytes, { maxOutputLength: MAX_BYTES }) : bytes;
    if (plain.length <= MAX_BYTES) return textOf(plain);
  } catch (error) {
    const { code = '', message } = error as NodeJS.ErrnoException;
    if (code.startsWith('Z_'))
      throw new ImportError(path, format, `the compressed file is damaged (${message}).`);
    if (code !== 'ERR_BUFFER_TOO_LARGE' && code !== 'ERR_FS_FILE_TOO_LARGE') throw error;
  }
  throw new ImportError(
    path,
    format,
    `the file has more than ${Math.floor(MAX_BYTES / 2 ** 20)} MiB, which is too much to read at once; only jsonl can be longer.`,
  );
}
