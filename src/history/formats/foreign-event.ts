// The intermediate representations that the readers of all imported formats produce.

import {
  isList,
  type ConsumerEvents,
  type EventType,
  type ExactValues,
  type SourcePosition,
  type Value,
} from '../event.js';

/** A row or map of a file: its first line, and its values by field name. */
export interface SourceRecord {
  readonly line: number;
  readonly fields: Readonly<Record<string, Value>>;
}

/** An event of an imported file, whose fields have not been validated yet. */
export interface ForeignEvent {
  /** One-based number of the event's first line. */
  readonly line: number;
  /** The `index` field of the event in the file, if it has one. */
  readonly index?: number | undefined;
  readonly type: EventType;
  /** A number or a name. Absent if the file does not identify processes. */
  readonly process?: Value | undefined;
  readonly f?: Value | undefined;
  readonly key?: Value | undefined;
  readonly value?: Value | undefined;
  readonly exact?: ExactValues;
  /** Timestamp in nanoseconds. */
  readonly time?: number | undefined;
  readonly error?: Value | undefined;
  readonly node?: Value | undefined;
  readonly user?: Value | undefined;
  readonly isFinal?: boolean;
  readonly consumer?: ConsumerEvents | undefined;
  /** See `HistoryEvent.untimed`. */
  readonly isUntimed?: boolean;
}

/** Returns the position of an event in its file. */
export const sourceOf = ({ line, index }: ForeignEvent): SourcePosition => ({
  line,
  ...(index !== undefined && { index }),
});

/** Returns whether a value is a list of micro-operations, as in Elle: `[["append", "x", 1], ["r", "y", null]]`. */
export const isTransaction = (value: Value | undefined): boolean =>
  isList(value) && value.length > 0 && value.every((item) => isList(item) && typeof item[0] === 'string');

/** Returns whether an event belongs to a transaction. Elle's events may omit `f`. */
export const isTransactionEvent = ({ f, value }: ForeignEvent): boolean =>
  f === 'txn' || isTransaction(value);
