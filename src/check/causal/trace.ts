import { zeros } from '../../base/int-list.js';
import { memoize } from '../../base/memoize.js';
import type { Operation } from '../../history/operation.js';
import type { Read, Registers, Version } from '../register/registers.js';

/** The source of a read that returned the initial value. */
export const INITIAL = -1;

/**
 * A history in the form that causal checkers use: writes and reads of one key each, numbered so that the events of a
 * session are adjacent and in session order, in flat arrays. A read of several keys has one event for each key.
 *
 * Writes of unknown outcome that no session read are left out, because they may never have happened. One that was read
 * is the last event of its session, because its process does nothing after it.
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
  /** The first and the last event of the same operation. Except for reads of several keys, this is the event itself. */
  readonly firstOfOperation: Int32Array;
  readonly lastOfOperation: Int32Array;
  /** Returns the operation that an event belongs to. */
  readonly operationOf: (event: number) => Operation;
  /** Reads of values that no write can have produced; they are not among the events. */
  readonly impossible: readonly Read[];
  /** Number of reads of keys that another session writes: only these can overlook a write. */
  readonly checked: number;
  /** Returns the events of all writes, in the order in which they were first seen. */
  readonly writesBySight: () => readonly number[];
}

/** Sorts the registers of a history by session, once for all callers. */
export const traceOf = memoize(sortedBySession);

function sortedBySession({ byKey, versions, reads }: Registers): Trace {
  const { merged, sessionOf, sessions, impossible } = inOrder(versions, reads);
  const events = merged.length;
  const sessionStart = startsOf(sessionOf, sessions);
  const session = zeros(events);
  const key = zeros(events);
  const isWrite = new Uint8Array(events);
  const source = zeros(events).fill(INITIAL);
  const entries = zeros(events);
  const firstOfOperation = zeros(events);
  const eventOf = zeros(versions.length).fill(INITIAL);
  const firstSeen = new Float64Array(versions.length);
  const next = sessionStart.slice();
  // The value of a read was written before the read ended, but possibly invoked after the read was. So sources are
  // the places of versions at first.
  let previous: Operation | undefined;
  for (let i = 0; i < events; i++) {
    const entry = merged[i] as number;
    const mine = sessionOf[i] as number;
    const event = next[mine] as number;
    next[mine] = event + 1;
    session[event] = mine;
    const of = operationAt(entry, versions, reads);
    entries[event] = entry;
    firstOfOperation[event] = of === previous ? (firstOfOperation[event - 1] as number) : event;
    previous = of;
    if (entry < 0) {
      isWrite[event] = 1;
      eventOf[~entry] = event;
      const version = versions[~entry] as Version;
      key[event] = version.register.number;
      firstSeen[~entry] = version.firstSeen;
    } else {
      const { register, version } = reads[entry] as Read;
      key[event] = register.number;
      source[event] = version?.place ?? INITIAL;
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
    checked: chancesIn({ events, keys: byKey.size, key, session, isWrite }),
    writesBySight: () => bySight(eventOf, firstSeen),
  };
}

function chancesIn({
  events,
  keys,
  key,
  session,
  isWrite,
}: Pick<Trace, 'events' | 'keys' | 'key' | 'session' | 'isWrite'>): number {
  const [NOBODY, SEVERAL] = [-1, -2];
  const writer = zeros(keys).fill(NOBODY);
  const isWrittenByOther = (event: number): boolean =>
    writer[key[event] as number] !== NOBODY && writer[key[event] as number] !== session[event];
  for (let event = 0; event < events; event++) {
    if (isWrite[event])
      writer[key[event] as number] = isWrittenByOther(event) ? SEVERAL : (session[event] as number);
  }
  let checked = 0;
  for (let event = 0; event < events; event++) if (!isWrite[event] && isWrittenByOther(event)) checked++;
  return checked;
}

/** Returns the events of versions in the order in which they were first seen. Both lists are by the place of a version. */
function bySight(eventOf: Int32Array, firstSeen: Float64Array): number[] {
  const places: number[] = [];
  for (let place = 0; place < eventOf.length; place++) if (eventOf[place] !== INITIAL) places.push(place);
  return places
    .sort((a, b) => (firstSeen[a] as number) - (firstSeen[b] as number))
    .map((place) => eventOf[place] as number);
}

/** The writes that were seen and the possible reads, in order of invocation. */
interface InOrder extends Pick<Trace, 'impossible'> {
  /** A read by its index, a write by the complement of its index. */
  readonly merged: Int32Array;
  /** Session of each; sessions are numbered as they appear. */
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
  for (let place = 0; place < reads.length; place++) {
    const read = reads[place] as Read;
    addWritesBefore(read.operation.index);
    if (read.version) add(place, read.operation);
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

function startsOf(sessionOf: Int32Array, sessions: number): Int32Array {
  const start = zeros(sessions + 1);
  for (let i = 0; i < sessionOf.length; i++) (start[(sessionOf[i] as number) + 1] as number)++;
  for (let session = 0; session < sessions; session++) {
    start[session + 1] = (start[session + 1] as number) + (start[session] as number);
  }
  return start;
}

function lastOfOperations(firstOfOperation: Int32Array): Int32Array {
  const last = zeros(firstOfOperation.length);
  for (let i = last.length - 1; i >= 0; i--) {
    const isLast = i === last.length - 1 || firstOfOperation[i + 1] !== firstOfOperation[i];
    last[i] = isLast ? i : (last[i + 1] as number);
  }
  return last;
}
