import { readConsumerEvents } from '../consumer-events.js';
import type { EventType, Value } from '../event.js';
import { HistoryError } from '../pair.js';
import { type ForeignEvent, show } from './foreign-event.js';
import { NotationReader } from './notation.js';
import { eventsOfRows } from './operation-rows.js';
import type { OperationRow } from './operation-row.js';
import { plainOf } from './plain-value.js';
import type { SourceRecord } from './records.js';

/** Fields that a record may have, each in a column or under a name in a map. */
export const fields = [
  'process',
  'type',
  'f',
  'key',
  'value',
  'time',
  'error',
  'node',
  'user',
  'final',
  'start',
  'end',
  'input',
  'output',
] as const;
export type Field = (typeof fields)[number];

/** Number of nanoseconds in each unit of time. */
export const timeUnits = { ns: 1, us: 1e3, ms: 1e6, s: 1e9 } as const;
export type TimeUnit = keyof typeof timeUnits;

/**
 * Names of the fields in a source. A record is an event, or a whole operation if there is a column for `start`. An
 * operation has `start`, `end` (absent if its outcome is unknown), and either `input` and `output`, or `value` for
 * both.
 */
export interface Mapping {
  /** Columns by field; by default a column has the field's own name. */
  readonly columns?: Partial<Readonly<Record<Field, string>>>;
  /** Additional words for the types of events. */
  readonly words?: Partial<Readonly<Record<EventType, readonly string[]>>>;
  /** Unit of times. Default: nanoseconds. */
  readonly timeUnit?: TimeUnit;
}

/**
 * Converts records to events.
 * @throws HistoryError when a record lacks a required field
 */
export function mapRecords(records: Iterable<SourceRecord>, mapping: Mapping): ForeignEvent[] {
  const read = new RecordReader(mapping);
  const events: ForeignEvent[] = [];
  const rows: OperationRow[] = [];
  for (const found of records) {
    const record = read.withPlainFields(found);
    if (read.isOperation(record)) rows.push(read.operation(record));
    else events.push(read.event(record));
    if (rows.length > 0 && events.length > 0) {
      throw new HistoryError(
        record.line,
        `some records have a "${read.columns.start}" and are whole operations, and others have none and are events; a file must hold one kind.`,
      );
    }
  }
  return rows.length > 0 ? eventsOfRows(rows) : events;
}

/**
 * Checks the columns of a file that has no rows.
 * @throws HistoryError when they could hold neither events nor whole operations
 */
export function requireColumns(names: readonly string[], mapping: Mapping): void {
  const read = new RecordReader(mapping);
  const { type, start } = read.columns;
  if (!names.includes(type) && !names.includes(start)) throw read.noType(1, names);
}

class RecordReader {
  readonly columns: Readonly<Record<Field, string>>;
  readonly #words = new Map<string, EventType>();
  /** Columns with the keys and values of clients. */
  readonly #ofClients: ReadonlySet<string>;
  readonly #unit: number;
  readonly #unitName: TimeUnit;
  /**
   * The first time that was too large to be exact, as a number and with all its digits. Later ones are counted from it.
   */
  #start: number | undefined;
  #origin: bigint | undefined;

  constructor({ columns = {}, words = {}, timeUnit = 'ns' }: Mapping) {
    this.columns = {
      ...(Object.fromEntries(fields.map((name) => [name, name])) as Record<Field, string>),
      ...columns,
    };
    const { key, value, input, output } = this.columns;
    this.#ofClients = new Set([key, value, input, output]);
    for (const type of ['invoke', 'ok', 'fail', 'info'] as const) {
      for (const word of [type, ...(words[type] ?? [])]) this.#words.set(word.toLowerCase(), type);
    }
    this.#unit = timeUnits[timeUnit];
    this.#unitName = timeUnit;
  }

  /**
   * Returns the record with plain fields, except for values and keys: their names depend on all other names in the
   * file.
   */
  withPlainFields({ line, fields: given }: SourceRecord): SourceRecord {
    const plain: Record<string, Value> = { ...given };
    for (const name in given) {
      const value = given[name] as Value;
      if (typeof value !== 'object' || this.#ofClients.has(name)) continue;
      // An assignment to this name would set the prototype.
      if (name !== '__proto__') plain[name] = plainOf(value);
    }
    return { line, fields: plain };
  }

  isOperation({ fields: record }: SourceRecord): boolean {
    return !isNothing(record[this.columns.start]);
  }

  event(record: SourceRecord): ForeignEvent {
    const { line, fields: given } = record;
    const { columns } = this;
    const { index } = given;
    const edn = isMap(given['edn']) ? given['edn'] : {};
    return {
      line,
      ...(typeof index === 'number' && { index }),
      type: this.#type(record),
      process: given[columns.process],
      f: given[columns.f],
      key: ednValue(edn['key'], line) ?? given[columns.key],
      value: ednValue(edn['value'], line) ?? given[columns.value],
      time: this.#time(record, 'time'),
      error: given[columns.error],
      node: given[columns.node],
      user: given[columns.user],
      // Jepsen marks its final reads in this way.
      isFinal: given[columns.final] === true || given['final?'] === true,
      isUntimed: given['untimed'] === true,
      consumer: readConsumerEvents(given),
    };
  }

  operation(record: SourceRecord): OperationRow {
    const { line, fields: given } = record;
    const { columns } = this;
    const value = given[columns.value];
    const start = this.#time(record, 'start') ?? 0;
    const end = this.#time(record, 'end');
    const type = isNothing(given[columns.type]) ? (end === undefined ? 'info' : 'ok') : this.#type(record);
    if (type === 'invoke' || (type === 'ok' && end === undefined)) {
      throw new HistoryError(
        line,
        `the record has a "${columns.start}" and is a whole operation, so ${type === 'ok' ? `one that is ok must have an "${columns.end}"` : `its "${columns.type}" must be ok, fail or info, but is invoke`}.`,
      );
    }
    if (end !== undefined && end < start) {
      throw new HistoryError(
        line,
        `the operation ends before it starts: "${columns.end}" is ${show(given[columns.end])}, "${columns.start}" ${show(given[columns.start])}.`,
      );
    }
    return {
      line,
      start,
      end: end ?? start,
      type,
      process: given[columns.process],
      f: given[columns.f],
      key: given[columns.key],
      input: given[columns.input] ?? value,
      output: given[columns.output] ?? value,
      error: given[columns.error],
      node: given[columns.node],
      user: given[columns.user],
    };
  }

  #type({ line, fields: given }: SourceRecord): EventType {
    const word = given[this.columns.type];
    const type = typeof word === 'string' ? this.#words.get(word.toLowerCase()) : undefined;
    if (type) return type;
    if (word === undefined) throw this.noType(line, Object.keys(given));
    throw new HistoryError(
      line,
      `"${this.columns.type}" must be one of ${this.#knownWords()}, but is ${show(word)}. Other words can be mapped, as in ok=${typeof word === 'string' ? word : 'done'}.`,
    );
  }

  /** Returns the error for a record of which nothing says whether it is an event or a whole operation. */
  noType(line: number, names: readonly string[]): HistoryError {
    const { type, start, end } = this.columns;
    return new HistoryError(
      line,
      `expected a "${type}" (one of ${this.#knownWords()}), or a "${start}" and "${end}" of a whole operation, but there are only ${names.join(', ') || 'no fields'}. Columns of other names can be mapped, as in type=event or start=call.`,
    );
  }

  #knownWords(): string {
    return [...this.#words.keys()].join(', ');
  }

  #time({ line, fields: given }: SourceRecord, field: 'time' | 'start' | 'end'): number | undefined {
    const value = given[this.columns[field]];
    if (isNothing(value)) return undefined;
    if (typeof value === 'number') {
      const time = value * this.#unit;
      return Math.abs(time) <= Number.MAX_SAFE_INTEGER
        ? time
        : (value - (this.#start ??= value)) * this.#unit;
    }
    if (typeof value === 'bigint') return this.#largeTime(value);
    if (typeof value === 'string') {
      if (/^-?\d+$/.test(value)) return this.#largeTime(BigInt(value));
      const date = Date.parse(value);
      if (!Number.isNaN(date))
        return this.#largeTime((BigInt(date) * BigInt(timeUnits.ms)) / BigInt(this.#unit));
    }
    throw new HistoryError(
      line,
      `"${this.columns[field]}" must be a time in ${this.#unitName} or a date, but is ${show(value)}.`,
    );
  }

  /**
   * Converts a large time. Nanoseconds since 1970 exceed what a double counts exactly, so they are counted from the
   * first one.
   */
  #largeTime(time: bigint): number {
    this.#origin ??= time;
    return Number(time - this.#origin) * this.#unit;
  }
}

const isMap = (value: Value | undefined): value is { readonly [name: string]: Value } =>
  typeof value === 'object' && value !== null && !Array.isArray(value);

/** Reads a value that a JSON file has as EDN; returns undefined if there is none. */
const ednValue = (text: Value | undefined, line: number): Value | undefined =>
  typeof text === 'string' ? new NotationReader(text, 'edn', line).read() : undefined;

const isNothing = (value: Value | undefined): value is null | undefined =>
  value === undefined || value === null;
