// The input of the causal checkers: a register history as flat arrays of single-key events, and an index of its
// writes.

import { lowerBound } from '../../base/binary-search.js';
import { groupIndexes, zeros } from '../../base/int-list.js';
import { memoize } from '../../base/memoize.js';
import type { Operation } from '../../history/operation.js';
import type { Read, Registers, Version } from '../register/registers.js';

/** The source of a read that returned the initial value. */
export const INITIAL = -1;

/**
 * A history as single-key reads and writes, numbered so that each session's events are contiguous and in session
 * order. A multi-key read has one event per key.
 *
 * Indeterminate writes that were never read are omitted, because they may not have happened. One that was read is the
 * last event of its session, because its process crashed.
 */
export interface Trace {
  readonly events: number;
  /** Events of session `s`: from `sessionStart[s]` up to `sessionStart[s + 1]`. */
  readonly sessionStart: Int32Array;
  readonly session: Int32Array;
  readonly key: Int32Array;
  readonly keys: number;
  /** 1 for a write, 0 for a read. */
  readonly isWrite: Uint8Array;
  /** For a read, the event that wrote the value that it returned, or `INITIAL`. */
  readonly source: Int32Array;
  /** The first and last event of the same operation. They differ only for multi-key reads. */
  readonly firstOfOperation: Int32Array;
  readonly lastOfOperation: Int32Array;
  /** Returns the operation that an event belongs to. */
  readonly operationOf: (event: number) => Operation;
  /** Reads of values that no write could have produced. They are not among the events. */
  readonly impossible: readonly Read[];
  /** Number of reads of keys that another session writes. Only these can miss a write. */
  readonly checked: number;
  /** Returns all writes in the order in which they were first acknowledged or read. */
  readonly writesByFirstSeen: () => readonly number[];
}

/** Builds the trace of a history. Memoized. */
export const traceOf = memoize(({ byKey, versions, reads }: Registers): Trace => {
  const { merged, sessionOf, sessions, impossible } = inOrder(versions, reads);
  const events = merged.length;
  const { first: sessionStart, indexes } = groupIndexes(sessionOf, sessions);
  const session = indexes.map((index) => sessionOf[index] as number);
  const key = zeros(events);
  const isWrite = new Uint8Array(events);
  const source = zeros(events).fill(INITIAL);
  const entries = indexes.map((index) => merged[index] as number);
  const firstOfOperation = zeros(events);
  const eventOf = zeros(versions.length).fill(INITIAL);
  const firstSeen = new Float64Array(versions.length);
  // A read's source may not have been numbered yet, so `source` first holds the index of its version.
  let previous: Operation | undefined;
  for (let event = 0; event < events; event++) {
    const entry = entries[event] as number;
    const operation = operationAt(entry, versions, reads);
    firstOfOperation[event] = operation === previous ? (firstOfOperation[event - 1] as number) : event;
    previous = operation;
    if (entry < 0) {
      isWrite[event] = 1;
      eventOf[~entry] = event;
      const version = versions[~entry] as Version;
      key[event] = version.register.number;
      firstSeen[~entry] = version.firstSeen;
    } else {
      const { register, version } = reads[entry] as Read;
      key[event] = register.number;
      source[event] = version?.position ?? INITIAL;
    }
  }
  for (let event = 0; event < events; event++) {
    if (source[event] !== INITIAL) source[event] = eventOf[source[event] as number] as number;
  }
  return {
    events,
    sessionStart,
    session,
    key,
    keys: byKey.size,
    isWrite,
    source,
    firstOfOperation,
    lastOfOperation: lastOfOperations(firstOfOperation),
    operationOf: (event) => operationAt(entries[event] as number, versions, reads),
    impossible,
    checked: countEvidence(byKey.size, key, session, isWrite),
    writesByFirstSeen: () => sortByFirstSeen(eventOf, firstSeen),
  };
});

function countEvidence(keys: number, key: Int32Array, session: Int32Array, isWrite: Uint8Array): number {
  const events = key.length;
  const [NONE, SEVERAL] = [-1, -2];
  const writer = zeros(keys).fill(NONE);
  const isWrittenByOther = (event: number): boolean =>
    writer[key[event] as number] !== NONE && writer[key[event] as number] !== session[event];
  for (let event = 0; event < events; event++) {
    if (isWrite[event])
      writer[key[event] as number] = isWrittenByOther(event) ? SEVERAL : (session[event] as number);
  }
  let checked = 0;
  for (let event = 0; event < events; event++) if (!isWrite[event] && isWrittenByOther(event)) checked++;
  return checked;
}

/** Sorts the events of versions by when they were first seen. Both arrays are indexed by version. */
function sortByFirstSeen(eventOf: Int32Array, firstSeen: Float64Array): number[] {
  return [...eventOf.keys()]
    .filter((version) => eventOf[version] !== INITIAL)
    .sort((a, b) => (firstSeen[a] as number) - (firstSeen[b] as number))
    .map((version) => eventOf[version] as number);
}

/** The observed writes and the possible reads, in invocation order. */
interface InOrder extends Pick<Trace, 'impossible'> {
  /** A read is stored as its index, and a write as the complement of its index. */
  readonly merged: Int32Array;
  /** The session of each entry. Sessions are numbered in order of appearance. */
  readonly sessionOf: Int32Array;
  readonly sessions: number;
}

function inOrder(versions: readonly Version[], reads: readonly Read[]): InOrder {
  const merged = zeros(versions.length + reads.length);
  const sessionOf = zeros(merged.length);
  const numbers = new Map<number, number>();
  const impossible: Read[] = [];
  let length = 0;
  let next = 0;
  const add = (entry: number, { process }: Operation): void => {
    let number = numbers.get(process);
    if (number === undefined) numbers.set(process, (number = numbers.size));
    sessionOf[length] = number;
    merged[length++] = entry;
  };
  const addWritesBefore = (index: number): void => {
    for (; next < versions.length && (versions[next] as Version).invoked <= index; next++) {
      const { firstSeen, write } = versions[next] as Version;
      if (firstSeen < Infinity) add(~next, write as Operation);
    }
  };
  for (let index = 0; index < reads.length; index++) {
    const read = reads[index] as Read;
    addWritesBefore(read.operation.index);
    if (read.version) add(index, read.operation);
    else impossible.push(read);
  }
  addWritesBefore(Infinity);
  return {
    merged: merged.subarray(0, length),
    sessionOf: sessionOf.subarray(0, length),
    sessions: numbers.size,
    impossible,
  };
}

const operationAt = (entry: number, versions: readonly Version[], reads: readonly Read[]): Operation =>
  entry < 0 ? ((versions[~entry] as Version).write as Operation) : (reads[entry] as Read).operation;

function lastOfOperations(firstOfOperation: Int32Array): Int32Array {
  const last = zeros(firstOfOperation.length);
  for (let i = last.length - 1; i >= 0; i--) {
    const isLast = i === last.length - 1 || firstOfOperation[i + 1] !== firstOfOperation[i];
    last[i] = isLast ? i : (last[i + 1] as number);
  }
  return last;
}

/**
 * The writes of a history, grouped by key and then by session, in session order. A cell is a pair of a key and a
 * session that writes it. The cells of a key are contiguous and sorted by session.
 */
export class WriteIndex {
  readonly cells: number;
  /** The session of each cell. */
  readonly writer: Int32Array;
  /** All writes in event order, and the cell of each. */
  readonly inOrder: Int32Array;
  readonly cellInOrder: Int32Array;
  /** Cells of key `k`: from `cellStart[k]` up to `cellStart[k + 1]`. */
  readonly cellStart: Int32Array;
  readonly #events: Int32Array;
  /** Events of cell `c`: from `#start[c]` up to `#start[c + 1]`. */
  readonly #start: Int32Array;

  constructor({ events, keys, key, session, isWrite }: Trace) {
    const writtenKeys = key.map((index, event) => (isWrite[event] ? index : -1));
    // Events are numbered by session, so each key's writes come out sorted by session and then in session order.
    const { first: keyStart, indexes: sorted } = groupIndexes(writtenKeys, keys);
    const writer: number[] = [];
    const start: number[] = [];
    const cellOf = new Int32Array(events);
    this.cellStart = new Int32Array(keys + 1);
    for (let index = 0; index < keys; index++) {
      let last = -1;
      for (let i = keyStart[index] as number; i < (keyStart[index + 1] as number); i++) {
        const event = sorted[i] as number;
        if (session[event] !== last) {
          last = session[event] as number;
          writer.push(last);
          start.push(i);
        }
        cellOf[event] = writer.length - 1;
      }
      this.cellStart[index + 1] = writer.length;
    }
    this.cells = writer.length;
    this.writer = Int32Array.from(writer);
    this.#events = sorted;
    this.inOrder = sorted.slice().sort();
    this.cellInOrder = this.inOrder.map((event) => cellOf[event] as number);
    this.#start = Int32Array.from([...start, sorted.length]);
  }

  /** Returns the cell of a key and a session, or -1 if the session does not write the key. */
  cell(key: number, session: number): number {
    const end = this.cellStart[key + 1] as number;
    const cell = lowerBound(this.writer, session, this.cellStart[key], end);
    return cell < end && this.writer[cell] === session ? cell : -1;
  }

  /** Returns the first write of a cell at or after an event, or -1. */
  firstFrom(cell: number, event: number): number {
    const index = this.#firstFrom(cell, event);
    return index < (this.#start[cell + 1] as number) ? (this.#events[index] as number) : -1;
  }

  /** Returns the last write of a cell before an event, or -1. */
  lastBefore(cell: number, event: number): number {
    const index = this.#firstFrom(cell, event);
    return index > (this.#start[cell] as number) ? (this.#events[index - 1] as number) : -1;
  }

  #firstFrom(cell: number, event: number): number {
    return lowerBound(this.#events, event, this.#start[cell], this.#start[cell + 1]);
  }
}

/**
 * Prepares a replay of a trace. A version is identified by its write, or by `events + key` if it is the initial one. `current` starts
 * with the initial version of each key, and `unread` with the number of reads of each version.
 */
export function versionsOf({ events, keys, isWrite, source, key }: Trace) {
  const versionOf = (read: number): number =>
    source[read] === INITIAL ? events + (key[read] as number) : (source[read] as number);
  const unread = zeros(events + keys);
  for (let event = 0; event < events; event++) if (!isWrite[event]) (unread[versionOf(event)] as number)++;
  return { versionOf, unread, current: Int32Array.from({ length: keys }, (_, index) => events + index) };
}
