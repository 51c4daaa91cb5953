// Imports histories from files of other tools.
//
// Each format has one file in this directory that parses it to foreign events, directly or through mapping.ts
// (records) or sessions.ts (transactions by session). The events then pass through event-order.ts,
// normalize-values.ts, processes.ts and translate.ts. No stage invents a real-time order that the file does not
// imply, or makes distinct values equal, because either could change a verdict. The native format (jsonl.ts) skips
// these stages and is streamed.

import { constants } from 'node:buffer';
import { open, readFile } from 'node:fs/promises';
import { createGunzip, gunzipSync } from 'node:zlib';
import {
  HistoryError,
  type HistoryEvent,
  positionOf,
  TimeOrderError,
  TruncatedInputError,
} from '../event.js';
import { isTooDeep, TOO_DEEP } from '../json.js';
import type { History, Notations } from '../operation.js';
import { HistoryBuilder } from '../pair.js';
import { isAwdit, readAwdit } from './awdit.js';
import { readCsv } from './csv.js';
import { isDbcop, readDbcop } from './dbcop.js';
import { readRecords } from './edn.js';
import { type EventOrder, orderEvents } from './event-order.js';
import type { ForeignEvent } from './foreign-event.js';
import { isJepsenLogLine, readJepsenLog } from './jepsen-log.js';
import { readEvents, readHistory } from './jsonl.js';
import { type Mapping, mapRecords, nemesisAliases, requireColumns } from './mapping.js';
import { normalizeValues } from './normalize-values.js';
import { isPlume, readPlume } from './plume.js';
import { withInvocations, withProcesses } from './processes.js';
import { eventsOfSessions } from './sessions.js';
import { type SourceRules, translateEvents } from './translate.js';

/** Options for importing a file. Anything that is not specified is detected from its content. */
export interface ImportOptions {
  readonly format?: FormatName;
  /** The names that the file uses. With a mapping, a file is never read as the native format. */
  readonly mapping?: Mapping;
  /** True if values are `[key value]`, as in Jepsen's independent tests. */
  readonly independent?: boolean;
  /** Meaning of a failed `cas`. Default: `compared-unequal` for logs, otherwise `did-not-happen`. */
  readonly failedCas?: SourceRules['failedCas'];
  /**
   * What determines real-time order if timestamps decrease in the file. By default the events are sorted by timestamp
   * if that is unambiguous, and the file is rejected otherwise.
   */
  readonly order?: EventOrder;
  /** Receives a message for the user if events were sorted or their timestamps were ignored. */
  readonly onNote?: (note: string) => void;
}

/** Thrown if a file cannot be imported. The message includes the path, the line and the supported formats. */
export class ImportError extends Error {
  override readonly name = 'ImportError';

  constructor(path: string, format: FormatName | undefined, text: string) {
    const known = formats.map(({ name, summary }) => `\n  ${name.padEnd(12)}${summary}`).join('');
    super(
      `${path}${format ? `, read as ${format}` : ''}: ${text}\nSupported formats (detected automatically by default):${known}`,
    );
  }
}

/** Maximum size of a file, close to the maximum length of a string. */
const MAX_BYTES = Math.min(constants.MAX_STRING_LENGTH, 2 ** 29 - 24);
/** Number of bytes used to detect the format. */
const PREFIX_BYTES = 2 ** 16;

type ForeignFormat = Exclude<FormatName, 'jsonl'>;

/**
 * Reads a history in any supported format, which may be compressed (`.gz`).
 * @throws ImportError if the file is malformed, or HistoryError if it is in the native format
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
      // The streaming reader cannot sort events, but the JSON importer can.
      if (!(error instanceof TimeOrderError)) throw error;
      return importHistory(path, { ...options, format: 'json' });
    }
  }
  const builder = new HistoryBuilder();
  const { events, notations } = await foreignEvents(path, format, options);
  for (const event of events) builder.add(event);
  return { format, history: { ...builder.finish(), ...(notations && { notations }) } };
}

/** Like `importHistory`, but yields the events instead of pairing them. */
export async function* importEvents(path: string, options: ImportOptions = {}): AsyncGenerator<HistoryEvent> {
  const format = await formatOf(path, options);
  yield* format === 'jsonl' ? readEvents(path) : (await foreignEvents(path, format, options)).events;
}

/**
 * Parses the events in the text of a file.
 * @throws HistoryError if it is malformed
 */
export function parseEvents(
  text: string,
  format: ForeignFormat,
  options: ImportOptions = {},
): Generator<HistoryEvent> {
  return parseText(text, format, options).events;
}

interface Parsed {
  readonly events: Generator<HistoryEvent>;
  readonly notations?: Notations;
}

function parseText(text: string, format: ForeignFormat, options: ImportOptions): Parsed {
  const { mapping = {}, independent, failedCas, order, onNote } = options;
  const ordered = orderEvents(readForeign(text, format, mapping), order);
  for (const note of ordered.notes) onNote?.(note);
  const normalized = normalizeValues(ordered.events);
  const events = withInvocations(withProcesses(normalized.events));
  if (events.length === 0 && format === 'csv') requireColumns(readCsv(text).columns, mapping);
  if (events.length === 0 && format === 'jepsen-log' && text.trim() !== '') {
    throw new HistoryError(1, 'the log contains no events.');
  }
  const meaning = failedCas ?? (format === 'jepsen-log' ? 'compared-unequal' : 'did-not-happen');
  return { ...normalized, events: translateEvents(events, { failedCas: meaning, independent }) };
}

function readForeign(text: string, format: ForeignFormat, mapping: Mapping): ForeignEvent[] {
  switch (format) {
    case 'jepsen-log':
      return readJepsenLog(text).map(nemesisAliases(mapping));
    case 'plume':
      return eventsOfSessions(readPlume(text));
    case 'dbcop':
      return eventsOfSessions(readDbcop(text));
    case 'awdit':
      return eventsOfSessions(readAwdit(text));
    case 'csv':
      return mapRecords(readCsv(text).records, mapping);
    case 'edn':
    case 'json':
      return mapRecords(readRecords(text, format), mapping);
  }
}

async function formatOf(path: string, options: ImportOptions): Promise<FormatName> {
  const { format, mapping, independent, order } = options;
  if (format && format !== 'jsonl') return format;
  const prefix = await readPrefix(path);
  if (format) return /^\{[^\n]*"edn":\{/.test(prefix) ? 'json' : format;
  const looksNative = prefix.trim() === '' || /\.jsonl(\.gz)?$/.test(path);
  const found = detectFormat(prefix) ?? (looksNative ? 'jsonl' : undefined);
  if (!found) throw new ImportError(path, undefined, 'cannot detect the format of this file.');
  return found === 'jsonl' && (mapping ?? order ?? independent) ? 'json' : found;
}

async function readPrefix(path: string): Promise<string> {
  const file = await open(path);
  try {
    const { buffer, bytesRead } = await file.read(Buffer.alloc(PREFIX_BYTES));
    const bytes = buffer.subarray(0, bytesRead);
    return decode(path.endsWith('.gz') ? await unzipPrefix(bytes) : bytes);
  } finally {
    await file.close();
  }
}

/** Decodes a file as UTF-8, or as Latin-1 if it is binary. */
const decode = (bytes: Buffer): string =>
  bytes.toString(bytes.subarray(0, 8).includes(0) ? 'latin1' : 'utf8');

/** Decompresses a prefix of a file. Corruption is reported later, when the whole file is read. */
async function unzipPrefix(bytes: Buffer): Promise<Buffer> {
  const unzip = createGunzip();
  const parts: Buffer[] = [];
  unzip.end(bytes);
  try {
    for await (const part of unzip as AsyncIterable<Buffer>) {
      parts.push(part);
      if (parts.length * part.length > PREFIX_BYTES) break;
    }
  } catch {
    // The prefix usually ends in the middle of the stream.
  }
  return Buffer.concat(parts);
}

async function foreignEvents(path: string, format: ForeignFormat, options: ImportOptions): Promise<Parsed> {
  try {
    validatePrefix(await readPrefix(path), format, options.mapping);
    const parsed = parseText(await readText(path, format), format, options);
    return { ...parsed, events: validated(path, format, parsed.events) };
  } catch (error) {
    throw withPath(path, format, error);
  }
}

/** Rejects a large malformed file by its first lines, without reading the rest. */
function validatePrefix(prefix: string, format: ForeignFormat, mapping: Mapping = {}): void {
  if (prefix.length < PREFIX_BYTES / 2) return;
  const lines = prefix.slice(0, prefix.lastIndexOf('\n') + 1);
  try {
    readForeign(lines, format, mapping);
  } catch (error) {
    // An error at the end of the prefix may be caused by truncating it.
    const isAtEnd = error instanceof HistoryError && error.line >= lines.split('\n').length - 1;
    if (!isAtEnd && !(error instanceof TruncatedInputError)) throw error;
  }
}

/** Rejects values that are nested too deeply, and adds the path to errors. */
function* validated(
  path: string,
  format: FormatName,
  events: Iterable<HistoryEvent>,
): Generator<HistoryEvent> {
  try {
    for (const event of events) {
      if (isTooDeep(event.value)) throw new HistoryError(positionOf(event), `${TOO_DEEP}.`);
      yield event;
    }
  } catch (error) {
    throw withPath(path, format, error);
  }
}

const withPath = (path: string, format: FormatName, error: unknown): unknown =>
  error instanceof HistoryError
    ? new ImportError(path, format, error.message.replace(/^Line/, 'line'))
    : error;

async function readText(path: string, format: FormatName): Promise<string> {
  try {
    const bytes = await readFile(path);
    const plain = path.endsWith('.gz') ? gunzipSync(bytes, { maxOutputLength: MAX_BYTES }) : bytes;
    if (plain.length <= MAX_BYTES) return decode(plain);
  } catch (error) {
    const { code = '', message } = error as NodeJS.ErrnoException;
    if (code.startsWith('Z_'))
      throw new ImportError(path, format, `the compressed file is corrupt (${message}).`);
    if (code !== 'ERR_BUFFER_TOO_LARGE' && code !== 'ERR_FS_FILE_TOO_LARGE') throw error;
  }
  throw new ImportError(
    path,
    format,
    `the file exceeds ${Math.floor(MAX_BYTES / 2 ** 20)} MiB. Only jsonl files can be larger.`,
  );
}

/** The supported file formats. */
export const formats = [
  { name: 'jsonl', summary: "splitbrain's native format: one JSON event per line" },
  { name: 'edn', summary: "Jepsen's history.edn, Knossos and Elle data, Porcupine's key-value logs" },
  { name: 'json', summary: 'events or operations as a JSON array, or one per line (Elle, elle-cli)' },
  { name: 'csv', summary: 'one event or operation per row, with a header row' },
  { name: 'jepsen-log', summary: "Jepsen's log output, such as Porcupine's etcd logs" },
  {
    name: 'plume',
    summary: 'transactions by session (Plume, PolySI, AWDIT): r(KEY,VALUE,SESSION,TRANSACTION)',
  },
  { name: 'dbcop', summary: 'transactions by session (DBCop): JSON, history.bincode, or [x:=1 y==2]' },
  { name: 'awdit', summary: "transactions by session (AWDIT's tests): r KEY VALUE" },
] as const;

/** The name of one of `formats`. */
export type FormatName = (typeof formats)[number]['name'];

/** Number of lines that are searched for the first event of a log. */
const LOG_LINES = 200;

/** Detects the format of a file from its first lines. Returns undefined if it is not a supported format. */
export function detectFormat(prefix: string): FormatName | undefined {
  const text = prefix.replace(/^\uFEFF/, '');
  const lines = text.split('\n', LOG_LINES);
  if (lines.some((line) => !line.trimStart().startsWith('{') && isJepsenLogLine(line))) return 'jepsen-log';
  const start = text.trimStart();
  if (isPlume(start)) return 'plume';
  if (isAwdit(start)) return 'awdit';
  if (isDbcop(start)) return 'dbcop';
  if (/^(?:\[\s*)?\{\s*"(?:[^"\\\n]|\\.)*"\s*:\s*(?:["{[\d-]|true\b|false\b|null\b|$)/.test(start))
    return isNative(start) ? 'jsonl' : 'json';
  if (/^(?:[(;#]|\{\s*(?:[:};#"]|$)|\[\s*(?:[{#;\]]|$))/.test(start)) return 'edn';
  const [header = ''] = start.split(/\r?\n/, 1);
  return /^["\w .:/-]+(?:[,;\t]["\w .:/-]*)+$/.test(header) ? 'csv' : undefined;
}

/**
 * Returns whether the first line is an event in the native format. Files with exact EDN values do not count, because
 * they cannot be streamed.
 */
function isNative(text: string): boolean {
  const [line = ''] = text.split('\n', 1);
  try {
    const event = JSON.parse(line) as Readonly<Record<string, unknown>>;
    const { process, type, f, time, edn } = event;
    const isProcess = typeof process === 'number' || process === 'nemesis';
    const hasFields = typeof type === 'string' && typeof f === 'string' && typeof time === 'number';
    return isProcess && hasFields && edn === undefined;
  } catch {
    return false;
  }
}
