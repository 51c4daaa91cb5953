// Maps the records of an EDN, JSON or CSV file to events, using the column names and aliases that the user supplies.

import { toPlainJson } from '../edn.js';
import {
  type EventType,
  eventTypes,
  HistoryError,
  isMap,
  isNil,
  NEMESIS,
  readConsumerEvents,
  type Value,
} from '../event.js';
import { excerpt } from '../json.js';
import { actionName, faultFields, interpretActions, isNemesis } from '../nemesis.js';
import { NotationReader } from '../parser.js';
import type { ForeignEvent, SourceRecord } from './foreign-event.js';

/** The fields that a record can have. */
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
/** One of `fields`. */
export type Field = (typeof fields)[number];

/** Number of nanoseconds in each unit of time. */
export const timeUnits = { ns: 1, us: 1e3, ms: 1e6, s: 1e9 } as const;
/** A key of `timeUnits`. */
export type TimeUnit = keyof typeof timeUnits;

/**
 * Describes the names that a file uses. A record is an event, or a complete operation if it has a `start`. An
 * operation has `start`, `end` (absent if the outcome is unknown), and either `input` and `output` or one `value` for
 * both.
 */
export interface Mapping {
  /** Column name of each field. Defaults to the name of the field. */
  readonly columns?: Partial<Readonly<Record<Field, string>>>;
  /** Aliases in the file for event types, such as `ok: ['return']`, and for nemesis actions, such as `kill: ['nuke']`. */
  readonly aliases?: Readonly<Partial<Record<string, readonly string[]>>>;
  /** Unit of times. Default: nanoseconds. */
  readonly timeUnit?: TimeUnit;
}

/** Returns a function that replaces aliases in the names of nemesis actions. */
export function nemesisAliases({
  aliases = {},
}: Mapping): <Item extends ForeignEvent | OperationRow>(item: Item) => Item {
  const actions = Object.entries(aliases).filter(([name]) => !eventTypes.includes(name as EventType));
  const names = new Map(actions.flatMap(([name, list = []]) => list.map((alias) => [alias, name])));
  return (item) => {
    const f = isNemesis(item.process) ? names.get(actionName(item.f)) : undefined;
    return f === undefined ? item : { ...item, f };
  };
}

/**
 * Converts records to events.
 * @throws HistoryError if a record lacks a required field
 */
export function mapRecords(records: Iterable<SourceRecord>, mapping: Mapping): ForeignEvent[] {
  const reader = new RecordReader(mapping);
  const resolveAlias = nemesisAliases(mapping);
  const events: ForeignEvent[] = [];
  const rows: OperationRow[] = [];
  for (const raw of records) {
    const record = reader.withPlainFields(raw);
    if (isNil(record.fields[reader.columns.start])) events.push(resolveAlias(reader.event(record)));
    else rows.push(resolveAlias(reader.operation(record)));
    if (rows.length > 0 && events.length > 0) {
      throw new HistoryError(
        record.line,
        `some records are complete operations with a "${reader.columns.start}", and others are events. A file cannot mix the two.`,
      );
    }
  }
  return rows.length > 0 ? eventsOfRows(rows) : events;
}

/**
 * Validates the header of a file without rows.
 * @throws HistoryError if the columns describe neither events nor operations
 */
export function requireColumns(names: readonly string[], mapping: Mapping): void {
  const reader = new RecordReader(mapping);
  const { type, start } = reader.columns;
  if (!names.includes(type) && !names.includes(start)) throw reader.missingTypeError(1, names);
}

class RecordReader {
  readonly columns: Readonly<Record<Field, string>>;
  readonly #types = new Map<string, EventType>();
  /** The columns that contain keys and values. */
  readonly #valueColumns: ReadonlySet<string>;
  readonly #unit: number;
  readonly #unitName: TimeUnit;
  /** The first timestamps that were too large to convert exactly. Later timestamps are relative to them. */
  #start: number | undefined;
  #origin: bigint | undefined;

  constructor({ columns = {}, aliases = {}, timeUnit = 'ns' }: Mapping) {
    this.columns = {
      ...(Object.fromEntries(fields.map((name) => [name, name])) as Record<Field, string>),
      ...columns,
    };
    const { key, value, input, output } = this.columns;
    this.#valueColumns = new Set([key, value, input, output]);
    for (const type of eventTypes) {
      for (const alias of [type, ...(aliases[type] ?? [])]) this.#types.set(alias.toLowerCase(), type);
    }
    this.#unit = timeUnits[timeUnit];
    this.#unitName = timeUnit;
  }

  /** Converts fields to plain JSON, except for keys and values, whose conversion depends on the rest of the file. */
  withPlainFields({ line, fields: values }: SourceRecord): SourceRecord {
    const plain: Record<string, Value> = { ...values };
    for (const name in values) {
      const value = values[name] as Value;
      if (typeof value !== 'object' || this.#valueColumns.has(name)) continue;
      // Assigning to this key would set the prototype.
      if (name !== '__proto__') plain[name] = toPlainJson(value);
    }
    return { line, fields: plain };
  }

  event(record: SourceRecord): ForeignEvent {
    const { line, fields: values } = record;
    const { columns } = this;
    const { index } = values;
    const edn = isMap(values['edn']) ? values['edn'] : {};
    return {
      line,
      ...(typeof index === 'number' && { index }),
      type: this.#type(record),
      process: values[columns.process],
      f: values[columns.f],
      key: ednValue(edn['key'], line) ?? values[columns.key],
      value: ednValue(edn['value'], line) ?? values[columns.value],
      time: this.#time(record, 'time'),
      error: values[columns.error],
      node: values[columns.node],
      user: values[columns.user],
      // Jepsen marks final reads with `final?`.
      isFinal: values[columns.final] === true || values['final?'] === true,
      isUntimed: values['untimed'] === true,
      consumer: readConsumerEvents(values),
    };
  }

  operation(record: SourceRecord): OperationRow {
    const { line, fields: values } = record;
    const { columns } = this;
    const value = values[columns.value];
    const start = this.#time(record, 'start') ?? 0;
    const end = this.#time(record, 'end');
    const type = isNil(values[columns.type]) ? (end === undefined ? 'info' : 'ok') : this.#type(record);
    if (type === 'invoke') {
      throw new HistoryError(
        line,
        `the "${columns.type}" of a complete operation must be ok, fail or info, but is invoke.`,
      );
    }
    if (type === 'ok' && end === undefined)
      throw new HistoryError(line, `an ok operation must have an "${columns.end}".`);
    if (end !== undefined && end < start) {
      throw new HistoryError(
        line,
        `the operation ends before it starts: "${columns.end}" is ${excerpt(values[columns.end])} and "${columns.start}" is ${excerpt(values[columns.start])}.`,
      );
    }
    return {
      line,
      start,
      end: end ?? start,
      type,
      process: values[columns.process],
      f: values[columns.f],
      key: values[columns.key],
      input: values[columns.input] ?? value,
      output: values[columns.output] ?? value,
      error: values[columns.error],
      node: values[columns.node],
      user: values[columns.user],
    };
  }

  #type({ line, fields: values }: SourceRecord): EventType {
    const alias = values[this.columns.type];
    const type = typeof alias === 'string' ? this.#types.get(alias.toLowerCase()) : undefined;
    if (type) return type;
    if (alias === undefined) throw this.missingTypeError(line, Object.keys(values));
    throw new HistoryError(
      line,
      `"${this.columns.type}" must be one of ${this.#typeNames()}, but is ${excerpt(alias)}. To add an alias, use a mapping such as ok=${typeof alias === 'string' ? alias : 'done'}.`,
    );
  }

  /** Returns the error for a record that is neither an event nor an operation. */
  missingTypeError(line: number, names: readonly string[]): HistoryError {
    const { type, start, end } = this.columns;
    return new HistoryError(
      line,
      `expected a "${type}" (one of ${this.#typeNames()}) or a "${start}" and "${end}", but found ${names.length > 0 ? `only ${names.join(', ')}` : 'no fields'}. To use other column names, use a mapping such as type=event or start=call.`,
    );
  }

  #typeNames(): string {
    return [...this.#types.keys()].join(', ');
  }

  #time({ line, fields: values }: SourceRecord, field: 'time' | 'start' | 'end'): number | undefined {
    const value = values[this.columns[field]];
    if (isNil(value)) return undefined;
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
      `"${this.columns[field]}" must be a time in ${this.#unitName} or a date, but is ${excerpt(value)}.`,
    );
  }

  /** Converts a timestamp relative to the first one, because nanoseconds since 1970 exceed the safe integer range. */
  #largeTime(time: bigint): number {
    this.#origin ??= time;
    return Number(time - this.#origin) * this.#unit;
  }
}

/** Parses the EDN string that a JSON export has for an exact value. */
const ednValue = (text: Value | undefined, line: number): Value | undefined =>
  typeof text === 'string' ? new NotationReader(text, 'edn', line).read() : undefined;

/** An operation that a file records as one row. */
export interface OperationRow extends Pick<
  ForeignEvent,
  'line' | 'process' | 'f' | 'key' | 'error' | 'node' | 'user'
> {
  /** Start and end in nanoseconds. They are equal if the end is unknown. */
  readonly start: number;
  readonly end: number;
  readonly type: 'ok' | 'fail' | 'info';
  readonly input: Value | undefined;
  readonly output: Value | undefined;
}

interface RankedEvent {
  readonly event: ForeignEvent;
  readonly time: number;
  /** Order among events with the same timestamp. */
  readonly rank: number;
}

/**
 * Converts operation rows to events. Operations whose intervals touch are concurrent, so invocations sort before
 * completions with the same timestamp, except that a process completes one operation before it invokes the next. If
 * several processes do so at the same time, both rules cannot hold. Their next operations then get new processes, so
 * that no real-time order is invented.
 * @throws HistoryError if operations of one process overlap
 */
function eventsOfRows(rows: readonly OperationRow[]): ForeignEvent[] {
  const ordered = rows
    .filter(({ process }) => !isNemesis(process))
    .sort((a, b) => a.start - b.start || a.end - b.end);
  const chains = chainsOf(ordered);
  const touching = touchingProcesses(chains);
  const events: RankedEvent[] = eventsOfNemesisRows(rows.filter(({ process }) => isNemesis(process))).map(
    (event) => ({ event, time: event.time ?? 0, rank: 0 }),
  );
  for (const [process, chain] of chains) {
    const follows = (row: OperationRow | undefined, next: OperationRow | undefined): boolean =>
      row !== undefined && next?.start === row.end && touching.get(row.end) === process;
    let rank = 0;
    for (const [index, row] of chain.entries()) {
      const { line, start, end, type, f, key, input, output, error, node, user } = row;
      const before = chain[index - 1];
      const isDetached = before?.end === start && !follows(before, row);
      const common = {
        line,
        process: isDetached ? `${excerpt(process)} of line ${line}` : process,
        f,
        key,
        node,
        user,
      };
      rank = follows(before, row) ? rank + 1 : 0;
      events.push({ event: { ...common, type: 'invoke', value: input, time: start }, time: start, rank });
      const isLast = !follows(row, chain[index + 1]);
      rank = isLast ? Infinity : start === end ? rank + 1 : 1;
      events.push({ event: { ...common, type, value: output, error, time: end }, time: end, rank });
    }
  }
  return events
    .sort((a, b) => a.time - b.time || (a.rank === b.rank ? 0 : a.rank - b.rank))
    .map(({ event }) => event);
}

/** Groups operations by process. An operation without a process is assigned an idle one. */
function chainsOf(rows: readonly OperationRow[]): Map<Value, OperationRow[]> {
  const chains = new Map<Value, OperationRow[]>();
  const free: { readonly process: string; idleFrom: number }[] = [];
  let unnamed = 0;
  const processOf = ({ process, start, end, type }: OperationRow): Value => {
    if (!isNil(process)) return process;
    const idle = type === 'info' ? undefined : free.find(({ idleFrom }) => idleFrom < start);
    if (idle) {
      idle.idleFrom = end;
      return idle.process;
    }
    const name = `unnamed ${++unnamed}`;
    if (type !== 'info') free.push({ process: name, idleFrom: end });
    return name;
  };
  for (const row of rows) {
    const process = processOf(row);
    const chain = chains.get(process);
    const before = chain?.at(-1);
    if (before && before.end > row.start) {
      throw new HistoryError(
        row.line,
        `process ${excerpt(process)} starts this operation at ${row.start} ns, before its operation on line ${before.line} ends at ${before.end} ns. A process can have only one pending operation. If this column does not identify a sequential client, map "process" to another column or to none.`,
      );
    }
    if (chain) chain.push(row);
    else chains.set(process, [row]);
  }
  return chains;
}

/** Returns the process that completes one operation and invokes the next at each time, or undefined if several do. */
function touchingProcesses(
  chains: ReadonlyMap<Value, readonly OperationRow[]>,
): Map<number, Value | undefined> {
  const touching = new Map<number, Value | undefined>();
  for (const [process, chain] of chains) {
    for (const [index, { start }] of chain.entries()) {
      if (chain[index - 1]?.end !== start) continue;
      touching.set(start, touching.has(start) && touching.get(start) !== process ? undefined : process);
    }
  }
  return touching;
}

/**
 * Converts nemesis rows to events. Each fault lasts from the start of its row to the end, unless the file also has rows
 * that heal faults.
 */
function eventsOfNemesisRows(rows: readonly OperationRow[]): ForeignEvent[] {
  const actions = interpretActions(
    rows.map(({ f, input = null, output = null, start, end }) => ({
      name: actionName(f),
      argument: input,
      result: output,
      from: start,
      to: end,
    })),
  );
  const hasHealing = actions.some(({ meaning }) => meaning === 'heal');
  const events = actions.flatMap((action, index): ForeignEvent[] => {
    const { line, f, input, output, error, start, end, type } = rows[index] as OperationRow;
    const common = { line, process: NEMESIS, type: 'info' } as const;
    if (hasHealing || typeof action.meaning === 'string') {
      return [
        { ...common, f, value: input, time: start },
        { ...common, f, value: output, error, time: end },
      ];
    }
    const fault = { id: `${action.name} ${index + 1}`, kind: action.meaning.kind };
    const injection = {
      ...common,
      f: 'inject',
      value: { ...fault, ...faultFields(action, fault.kind) },
      time: start,
    };
    // A fault whose row has no end is never healed.
    return type === 'info' && end === start
      ? [injection]
      : [injection, { ...common, f: 'heal', value: fault, time: end }];
  });
  return events.sort((a, b) => (a.time ?? 0) - (b.time ?? 0));
}
