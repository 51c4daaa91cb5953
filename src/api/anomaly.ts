// Anomalies: counterexamples to a guarantee, as data. `explainer.ts` turns them into text.

import type { Value } from '../history/event.js';

/** The type of a dependency between two operations. */
export type Reason =
  /** Write dependency: the second operation overwrote the first one's value. */
  | 'ww'
  /** Read dependency: the second operation read the first one's value. */
  | 'wr'
  /** Anti-dependency: the first operation read a version older than the one that the second wrote or read. */
  | 'rw'
  /** The first operation completed before the second was invoked. */
  | 'real time'
  /** The same client invoked the first operation before the second. */
  | 'session order'
  /** One read observed both operations. */
  | 'same read';

/** An edge in the proof of an anomaly. Both ends are an `Operation.index`. */
export interface Relation {
  readonly from: number;
  readonly to: number;
  readonly reason: Reason;
}

/** The name of a kind of anomaly, such as `stale-read`. */
export type AnomalyKind = string;

/** Named values that describe an anomaly or a whole history. */
export type Facts = { readonly [name: string]: Value };

/**
 * The payload of each kind of anomaly. Checkers add their kinds by declaration merging, which makes anomalies an open
 * tagged union:
 *
 *     declare module '../../api/anomaly.js' {
 *       interface AnomalyFacts {
 *         'wrong-echo': { sent: Value; returned: Value };
 *       }
 *     }
 */
// oxlint-disable-next-line typescript/no-empty-object-type -- filled by declaration merging
export interface AnomalyFacts {}

/** The payload of one kind of anomaly. It is untyped if the kind is not declared in `AnomalyFacts`. */
export type FactsOf<Kind extends AnomalyKind> = Kind extends keyof AnomalyFacts ? AnomalyFacts[Kind] : Facts;

/** A counterexample to a guarantee. */
export interface Anomaly {
  readonly kind: AnomalyKind;
  readonly guarantee: string;
  readonly key?: string;
  /** The operations that prove the anomaly (`Operation.index`), in the order in which they are explained. */
  readonly operations: readonly number[];
  readonly relations: readonly Relation[];
  /** The source of the version order that the proof relies on, if any. */
  readonly versionOrder?: 'real time' | 'session order' | 'causality' | 'replicas';
  /** The payload, whose type depends on the kind; see `AnomalyFacts`. */
  readonly facts: Facts;
  /** The title, if a custom checker provides one. */
  readonly headline?: string;
  /** The explanation, if a custom checker provides one. */
  readonly text?: string;
}

/** An anomaly of one kind, with its typed payload. */
export type AnomalyOf<Kind extends AnomalyKind> = Omit<Anomaly, 'kind' | 'facts'> & {
  readonly kind: Kind;
  readonly facts: FactsOf<Kind>;
};
