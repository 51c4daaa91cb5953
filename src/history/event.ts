/**
 * Anything that JSON can hold: what clients write and read, and how the nemesis describes its actions. A whole number
 * is a `bigint` if and only if a double cannot count it exactly; `formatJson` and `parseJson` write and read them.
 */
export type Value =
  | null
  | boolean
  | number
  | bigint
  | string
  | readonly Value[]
  | { readonly [key: string]: Value };

/**
 * - `invoke`: the operation begins.
 * - `ok`: it took effect.
 * - `fail`: it certainly did not take effect.
 * - `info`: unknown; it may take effect at any time after its invocation, or never. Its process is retired.
 */
export type EventType = 'invoke' | 'ok' | 'fail' | 'info';

/**
 * First number of the processes that ask the nodes of a quorum while the others are broken. No client reaches it by
 * retiring processes.
 */
export const QUORUM_READERS = 2_000_000_000;

/** The process name under which faults are recorded. All of its events are `info`. */
export const NEMESIS = 'nemesis';

/** Kind under which the nemesis records that a replica ended by itself. */
export const REPLICA_CRASH = 'replica-crash';

/** Kind under which the nemesis records that a node violated the protocol. */
export const PROTOCOL_BREACH = 'protocol-breach';

/** Kind under which the nemesis records that a node did not work together with the others after all had healed. */
export const NOT_JOINED = 'not-joined';

/** `f` of the nemesis event whose value is a `RecoveryProbe`. */
export const RECOVERY_PROBE = 'recovery-probe';

/** `f` of the nemesis event whose value is a `LogScan`. */
export const LOG_SCAN = 'log-scan';

/** `OperationError.kind` of an answer that violates the protocol. Its text says what was expected and what came. */
export const MALFORMED_ANSWER = 'malformed-answer';

/** The reason why an operation did not end in `ok`: a stable `kind` for programs and a `text` for people. */
export interface OperationError {
  readonly kind: string;
  readonly text?: string;
}

/** What happened to a log's consumer during an operation, besides the operation's result. */
export interface ConsumerEvents {
  /** True if an assignment rewinds the consumer to the beginning of its logs. */
  readonly seeksToBeginning?: true;
  /** Keys of the logs that a rebalance assigned or revoked. */
  readonly rebalanced?: readonly Value[];
}

/** Place of an event in the file that it was read from. */
export interface SourcePosition {
  /** Number of the event's first line, from 1. */
  readonly line: number;
  /** The event's own `index` in the file, if it has one. */
  readonly index?: number;
}

/**
 * Key and value of an event as its file has them, where JSON does not say the same: in EDN, `:a` is neither `a` nor `"a"`.
 * `formatEdn` writes them.
 */
export interface ExactValues {
  readonly key?: Value;
  readonly value?: Value;
}

/** One line of `history.jsonl`: an operation begins or ends, or the nemesis acts. */
export interface HistoryEvent {
  /** Position in the history, from 0 without gaps. */
  readonly index: number;
  /** Number of the process (never reused after an `info`), or `nemesis`. */
  readonly process: number | typeof NEMESIS;
  readonly type: EventType;
  /** Kind of the operation: `read`, `write`, `multi-read` and so on; for the nemesis `inject` or `heal`. */
  readonly f: string;
  /** Key of the register that the operation acts on; absent for operations on several keys. */
  readonly key?: string | undefined;
  /** For an invocation, the argument (`null` for a read); for a completion, the result. */
  readonly value: Value;
  /** Nanoseconds since the run began, by the controller's own monotonic clock. */
  readonly time: number;
  /** Node to which the client spoke. */
  readonly node?: string | undefined;
  /** User to whom the client belongs, if users have several devices. */
  readonly user?: string;
  readonly error?: OperationError;
  /** True for operations of the final phase, when faults are healed and writes done. */
  readonly final?: true;
  /**
   * True on the first event of a history that has no real times: its order tells what each process did after what, and
   * nothing about different processes.
   */
  readonly untimed?: true;
  readonly consumer?: ConsumerEvents;
  readonly exact?: ExactValues;
  /**
   * Place in the file that the event was read from. Absent if the event of index 0 is on line 1 and so on, as in
   * splitbrain's own histories: see `placeOf`.
   */
  readonly source?: SourcePosition;
}
