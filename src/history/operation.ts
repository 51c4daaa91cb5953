import { formatDuration } from '../base/format.js';
import type { ConsumerEvents, OperationError, SourcePosition, Value } from './event.js';

/** An operation: its invocation and its completion, joined. */
export interface Operation {
  /** Index of the invoking event. It identifies the operation in verdicts and reports. */
  readonly index: number;
  readonly process: number;
  readonly f: string;
  readonly key?: string | undefined;
  /** The argument: the value to write, or `null` for a read. */
  readonly input: Value;
  /** The result. It equals `input` for an acknowledged write, and is `null` if there is none. */
  readonly output: Value;
  /**
   * What a transaction on logs had sent and polled when it ended in `fail` or `info`. Its offsets and polled messages are
   * evidence even then.
   */
  readonly partialOutput?: Value;
  /** Type of the completion; `info` also if the history has none. */
  readonly type: 'ok' | 'fail' | 'info';
  /** Nanoseconds. */
  readonly invokedAt: number;
  /** Nanoseconds; `Infinity` for `info`, which may take effect at any later time. */
  readonly completedAt: number;
  /**
   * Index of the completing event; `Infinity` for `info`. Indexes decide which operation precedes another: events are
   * recorded in the order in which they happened, which also orders events of the same nanosecond. In a history without
   * real times it is larger than the index of every invocation, so that no operation precedes another one.
   */
  readonly completedIndex: number;
  /** Nanoseconds at which the client stopped waiting; `Infinity` if the history ends before. Only for drawing. */
  readonly endedAt: number;
  readonly node?: string | undefined;
  /** User to whom the process belongs, if users have several devices. */
  readonly user?: string;
  readonly error?: OperationError;
  readonly final?: true;
  readonly consumer?: ConsumerEvents;
  /** Place of the invocation in a file of another tool; `placeOf` returns it for every operation. */
  readonly source?: SourcePosition;
  /** Place of the completion in a file of another tool. */
  readonly completedSource?: SourcePosition;
}

/** A fault that the nemesis injected, and later healed. */
export interface FaultWindow {
  /** The fault's id in the plan. */
  readonly id: string;
  readonly kind: string;
  /** The fault's own fields, as they were injected. */
  readonly value: Value;
  /** Nanoseconds. The end is `Infinity` if the history ends before the fault is healed. */
  readonly from: number;
  readonly to: number;
}

/** An attempt to inject or to heal a fault that failed. */
export interface FailedFault {
  readonly kind: string;
  readonly attempt: 'inject' | 'heal';
  /** The error's message. */
  readonly why: string;
}

/** An action of another tool's nemesis that is not a fault, or that splitbrain does not know. */
export interface OtherAction {
  /** Name of the action in the file. */
  readonly name: string;
  readonly value: Value;
  readonly error?: OperationError;
  /** Nanoseconds. */
  readonly from: number;
  readonly to: number;
}

/**
 * The EDN for the texts that stand for it in a history: `:a` for `a`. Texts that are texts in the file, too, have no
 * entry.
 */
export interface Notations {
  /** EDN of keys and values. */
  readonly values: ReadonlyMap<string, string>;
  /** EDN of names in maps. */
  readonly names: ReadonlyMap<string, string>;
}

/** The outcome of retrying, after the final reads, a kind of operation that had stopped working. */
export type RecoveryProbe = {
  readonly f: string;
  /** Present if only this node had stopped responding. */
  readonly node?: string;
  readonly attempts: number;
  readonly served: boolean;
};

/** The lines of one node's log that match one forbidden pattern: the first of them, and their number. */
export type LogMatch = {
  readonly node: string;
  readonly pattern: string;
  readonly line: string;
  readonly count: number;
};

/** The result of searching the nodes' logs for forbidden patterns. `lines` counts all that were searched. */
export type LogScan = { readonly lines: number; readonly matches: readonly LogMatch[] };

/** A recorded run, ready to be judged. Operations are in order of invocation. */
export interface History {
  readonly operations: readonly Operation[];
  readonly faults: readonly FaultWindow[];
  /** Present if faults could not be injected or healed. */
  readonly failedFaults?: readonly FailedFault[];
  /** Present if kinds of operations had stopped working and were retried after the final reads. */
  readonly recoveryProbes?: readonly RecoveryProbe[];
  /** Present if the nodes' logs were searched for forbidden patterns. */
  readonly logScan?: LogScan;
  /** Present if another tool's nemesis had actions that do not count as faults. */
  readonly otherActions?: readonly OtherAction[];
  /**
   * True if the history has no real times, as in files that list the transactions of each session. All operations then
   * overlap; those of one process are still in the order in which it invoked them.
   */
  readonly isUntimed?: true;
  /** Initial values of the registers of transactions, by key. Default: null. */
  readonly initialValues?: ReadonlyMap<string | undefined, Value>;
  /** Present if the history was read from EDN with data that JSON lacks. */
  readonly notations?: Notations;
  /** Nanoseconds of the last event; 0 for an empty history. */
  readonly endedAt: number;
  /** Number of events (lines) from which the history was built. */
  readonly events: number;
}

/** Returns whether events have times. Where a file had none, its events were counted instead, one nanosecond each. */
export const hasTimes = ({ endedAt, events }: Pick<History, 'endedAt' | 'events'>): boolean =>
  endedAt >= events;

/** Says how long a history lasted: `1.25 s`. */
export const formatHistoryDuration = (history: Pick<History, 'endedAt' | 'events'>): string =>
  hasTimes(history) ? formatDuration(history.endedAt) : 'no times, so each event counts as 1 ns';

/** Name of the operation that asks a replica for its own state, whatever kinds of objects it holds. */
export const INSPECT = 'inspect';
