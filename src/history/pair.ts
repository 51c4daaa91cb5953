import { eventOf } from './event-of.js';
import {
  type HistoryEvent,
  LOG_SCAN,
  NEMESIS,
  type OperationError,
  RECOVERY_PROBE,
  type Value,
} from './event.js';
import { faultsOfNemesis } from './formats/nemesis/faults.js';
import { HistoryError, TimeOrderError } from './history-error.js';
import type { FailedFault, History, LogMatch, LogScan, Operation, RecoveryProbe } from './operation.js';
import { describePosition, placeOf } from './source-place.js';
import { isLogTransaction } from './steps.js';

interface OpenWindow {
  readonly id: string;
  readonly kind: string;
  readonly value: Value;
  readonly from: number;
  to: number;
}

export { HistoryError };

/** An event as programs write it: fields that are optional in a history file are optional here too. */
export interface GivenEvent extends Pick<HistoryEvent, 'process' | 'type' | 'f' | 'time'> {
  readonly index?: number;
  readonly key?: string | null | undefined;
  readonly value?: Value;
  readonly node?: string | null | undefined;
  readonly user?: string | null;
  readonly error?: OperationError | string | null;
  readonly final?: boolean;
  readonly untimed?: boolean;
}

/** State of a process whose last operation had an unknown outcome. */
const RETIRED = Symbol('retired');

type Completed = { -readonly [K in keyof Operation]: Operation[K] };

/**
 * Joins events to operations as they come, so that a long history need not exist as events and operations at the same
 * time. Call `add` for every event in order, then `finish`.
 */
export class HistoryBuilder {
  readonly #operations: Completed[] = [];
  /** The operation that each process has under way. Entries are not deleted, because a map that shrinks is made anew. */
  readonly #open = new Map<number, Completed | typeof RETIRED | undefined>();
  readonly #windows = new Map<string, OpenWindow>();
  readonly #failedFaults: FailedFault[] = [];
  readonly #recoveryProbes: RecoveryProbe[] = [];
  #logScan: LogScan | undefined;
  /** Events of another tool's nemesis. */
  readonly #foreign: HistoryEvent[] = [];
  #events = 0;
  #endedAt = 0;
  #isUntimed = false;

  /**
   * Adds the next event.
   * @throws HistoryError when the event cannot follow those before it
   */
  add(event: HistoryEvent): void {
    if (event.index !== this.#events) {
      throw new HistoryError(
        event.source ?? { line: this.#events + 1, index: event.index },
        `expected index ${this.#events}, because indexes count events from 0 without gaps, but it is ${event.index}.`,
      );
    }
    if (event.time < this.#endedAt) {
      throw new TimeOrderError(
        placeOf(event),
        `time runs backwards: ${event.time} ns comes after ${this.#endedAt} ns.`,
      );
    }
    this.#endedAt = event.time;
    this.#events++;
    if (event.untimed) this.#isUntimed = true;
    if (event.process === NEMESIS) this.#nemesis(event);
    else if (event.type === 'invoke') this.#invoke(event, event.process);
    else this.#complete(event, event.process, event.type);
  }

  /** Returns the history. Operations that never completed are `info`, and faults that were never healed have no end. */
  finish(): History {
    const { faults, others } = faultsOfNemesis(this.#foreign);
    if (this.#isUntimed) this.#overlapAll();
    return {
      operations: this.#operations,
      faults: [...this.#windows.values(), ...faults],
      ...(this.#failedFaults.length > 0 && { failedFaults: this.#failedFaults }),
      ...(this.#recoveryProbes.length > 0 && { recoveryProbes: this.#recoveryProbes }),
      ...(this.#logScan && { logScan: this.#logScan }),
      ...(others.length > 0 && { otherActions: others }),
      ...(this.#isUntimed && { isUntimed: true }),
      endedAt: this.#endedAt,
      events: this.#events,
    };
  }

  /** Makes all operations end after the last one began, so that nobody takes the order of a file for that of time. */
  #overlapAll(): void {
    for (const operation of this.#operations) {
      if (operation.completedIndex === Infinity) continue;
      operation.completedIndex += this.#events;
      operation.completedAt = this.#endedAt;
    }
  }

  #invoke(event: HistoryEvent, process: number): void {
    const busy = this.#open.get(process);
    if (busy && busy !== RETIRED) {
      throw new HistoryError(
        placeOf(event),
        `process ${process} invokes ${event.f} while its ${busy.f} of ${describePosition(placeOf(busy))} is still under way; a process does one thing at a time.`,
      );
    }
    if (busy === RETIRED) {
      throw new HistoryError(
        placeOf(event),
        `process ${process} goes on after an operation of unknown outcome (info); a new process must take its place.`,
      );
    }
    const { index, f, key, value, time, node, user, final, source } = event;
    const operation: Completed = {
      index,
      process,
      f,
      input: value,
      output: null,
      type: 'info',
      invokedAt: time,
      completedAt: Infinity,
      completedIndex: Infinity,
      endedAt: Infinity,
      // Also where there are none: V8 reads objects of few shapes much faster, and checkers read these a lot.
      key,
      node,
    };
    if (user !== undefined) operation.user = user;
    if (final) operation.final = true;
    if (event.consumer) operation.consumer = event.consumer;
    if (source) operation.source = source;
    this.#open.set(process, operation);
    this.#operations.push(operation);
  }

  #complete(event: HistoryEvent, process: number, type: 'ok' | 'fail' | 'info'): void {
    const operation = this.#open.get(process);
    if (!operation || operation === RETIRED) {
      throw new HistoryError(
        placeOf(event),
        `process ${process} ends a ${event.f} (${type}) that it has not invoked.`,
      );
    }
    if (event.f !== operation.f || event.key !== operation.key) {
      const name = (f: string, key: string | undefined): string => (key === undefined ? f : `${f} of ${key}`);
      throw new HistoryError(
        placeOf(event),
        `process ${process} ends a ${name(event.f, event.key)}, but what it had invoked is a ${name(operation.f, operation.key)} (${describePosition(placeOf(operation))}).`,
      );
    }
    this.#open.set(process, undefined);
    operation.type = type;
    operation.endedAt = event.time;
    if (event.error) operation.error = event.error;
    if (event.source) operation.completedSource = event.source;
    if (event.consumer) operation.consumer = { ...operation.consumer, ...event.consumer };
    if (type !== 'ok' && isLogTransaction(event.value)) operation.partialOutput = event.value;
    if (type === 'info') {
      this.#open.set(process, RETIRED);
      return;
    }
    operation.completedAt = event.time;
    operation.completedIndex = event.index;
    if (type === 'ok') operation.output = event.value;
  }

  /**
   * Adds an event of the nemesis. A fault lasts from the beginning of its injection to the end of its healing. One that
   * was not injected does not count, because no operation may be taken for affected by it. Other events are in the
   * words of another tool.
   */
  #nemesis(event: HistoryEvent): void {
    const { type, f, value, time, error } = event;
    if (type !== 'info') {
      throw new HistoryError(
        placeOf(event),
        `expected events of the nemesis to be info, but this one is ${type}.`,
      );
    }
    if (f === RECOVERY_PROBE && isRecoveryProbe(value)) return void this.#recoveryProbes.push(value);
    if (f === LOG_SCAN && isLogScan(value)) return void (this.#logScan = value);
    const { id, kind, done } = (value ?? {}) as { readonly [name: string]: Value };
    if ((f !== 'inject' && f !== 'heal') || typeof id !== 'string' || typeof kind !== 'string') {
      this.#foreign.push(event);
      return;
    }
    if (error) this.#failedFaults.push({ kind, attempt: f, why: error.text ?? error.kind });
    const window = this.#windows.get(id);
    if (f === 'inject' && (error || done === false)) this.#windows.delete(id);
    else if (f === 'inject' && !window) this.#windows.set(id, { id, kind, value, from: time, to: Infinity });
    else if (f === 'heal' && window) window.to = time;
  }
}

/** Returns whether a value is an object whose fields have these types. */
const hasFields = (value: Value, types: Readonly<Record<string, string>>): boolean =>
  Object.entries(types).every(
    ([name, type]) => typeof (value as Record<string, Value> | null)?.[name] === type,
  );

const isRecoveryProbe = (value: Value): value is RecoveryProbe =>
  hasFields(value, { f: 'string', attempts: 'number', served: 'boolean' }) &&
  (!Object.hasOwn(value as object, 'node') || hasFields(value, { node: 'string' }));

const isLogMatch = (value: Value): value is LogMatch =>
  hasFields(value, { node: 'string', pattern: 'string', line: 'string', count: 'number' });

function isLogScan(value: Value): value is LogScan {
  if (!hasFields(value, { lines: 'number' })) return false;
  const { matches } = value as { readonly matches?: Value };
  return Array.isArray(matches) && matches.every(isLogMatch);
}

/**
 * Joins events to a history.
 * @throws HistoryError when they do not fit together
 */
export function pair(events: Iterable<GivenEvent>): History {
  const builder = new HistoryBuilder();
  let line = 0;
  for (const event of events) {
    line++;
    builder.add(isComplete(event) ? event : eventOf(event, line));
  }
  return builder.finish();
}

/** Returns whether an event has all fields that the harness records, so that nothing has to be filled in. */
const isComplete = (event: GivenEvent): event is HistoryEvent =>
  event.index !== undefined &&
  event.value !== undefined &&
  event.key !== null &&
  typeof event.error !== 'string';
