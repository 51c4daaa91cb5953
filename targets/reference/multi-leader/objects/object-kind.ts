import type { ErrorBody } from 'splitbrain/replica';
import type { MultiLeaderBug } from '../bugs.js';
import type { MultiLeaderOptions } from '../options.js';
import type { Write } from '../write.js';

/** The node and its options, by which a kind of object may behave differently. */
export interface KindContext {
  readonly node: string;
  /** All leaders, in the cluster's order. */
  readonly nodes: readonly string[];
  readonly options: MultiLeaderOptions;
  readonly bugs: ReadonlySet<MultiLeaderBug>;
}

/** The value of the write that all leaders get, and the result for the client that asked for it. */
export interface Prepared {
  readonly value: unknown;
  /** Result of the operation; absent if it is the value of the request. */
  readonly answer?: unknown;
}

/**
 * A kind of object: the operations that change it, which of its writes count, and what they make together. All leaders
 * that have the same writes should show the same. If a kind fails to do so, or loses something, its options say it.
 */
export interface ObjectKind {
  /** Names of the operations that change such an object. */
  readonly changes: readonly string[];
  /**
   * Turns a client's request into the value of a write, by what this leader holds, or refuses it. Absent if the write
   * has the value of the request.
   */
  readonly prepare?: (held: readonly Write[], f: string, value: unknown) => Prepared | ErrorBody;
  /** Returns the writes that count once another one has arrived. */
  readonly take: (held: readonly Write[], write: Write) => readonly Write[];
  /** Returns what clients read. */
  readonly value: (held: readonly Write[]) => unknown;
  /** Returns all versions that a client can choose from, if it opens the object. Default: only what clients read. */
  readonly versions?: (held: readonly Write[]) => readonly unknown[];
}

/** Returns the refusal of a request. */
export const refusal = (code: number, text: string): ErrorBody => ({ type: 'error', code, text });

/** Returns whether a leader refuses a request. */
export const isRefusal = (prepared: Prepared | ErrorBody): prepared is ErrorBody => 'type' in prepared;
