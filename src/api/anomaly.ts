import type { Value } from '../history/event.js';

/** The reason why two operations of an anomaly are related. */
export type Reason =
  | 'session order'
  | 'wr'
  | 'real time'
  /** The first operation's value is older than the second's in the version order. */
  | 'rw'
  | 'same read'
  /** A read had both writes in its past and returned the second, which must therefore be the later one. */
  | 'ww';

/** One step in the proof of an anomaly. Both ends are an `Operation.index`. */
export interface Relation {
  readonly from: number;
  readonly to: number;
  readonly reason: Reason;
}

/** Name of a kind of anomaly. The definitions of guarantees say how each is told. */
export type AnomalyKind = string;

/** A contradiction between a history and a guarantee, as data. Reports put it into words, unless it has its own. */
export interface Anomaly {
  readonly kind: AnomalyKind;
  readonly guarantee: string;
  readonly key?: string;
  /** The operations that prove it (`Operation.index`), in the order in which they are explained. */
  readonly operations: readonly number[];
  readonly relations: readonly Relation[];
  /** Source of the version order on which the proof is based, if it is based on one. */
  readonly versionOrder?: 'real time' | 'session order' | 'causality' | 'replicas';
  /** Additional figures for its description, such as `staleForMs` or `copies`. */
  readonly facts: { readonly [name: string]: Value };
  /**
   * Description of what happened and why it is impossible, in one or a few sentences. Present if a project's own
   * checker found it.
   */
  readonly text?: string;
}
