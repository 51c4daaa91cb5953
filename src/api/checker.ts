import type { DataTypeName } from '../check/data-types/subjects.js';
import type { Value } from '../history/event.js';
import type { GroundTruthEvent } from '../history/ground-truth.js';
import type { History } from '../history/operation.js';

/** Name of a guarantee. `registry.ts` has those of splitbrain; a project may have checkers of its own. */
export type Guarantee = string;

const NAME = /^[a-z0-9]+(?:-[a-z0-9]+)*$/;
/** Maximum length of the name of a guarantee or of a kind of anomaly: both are part of a folder's name. */
const LONGEST_NAME = 60;

/** Returns whether a value can be the name of a guarantee or of a kind of anomaly. */
export function isName(text: unknown): text is string {
  return typeof text === 'string' && text.length <= LONGEST_NAME && NAME.test(text);
}

/** The reason why two operations of an anomaly are related. */
export type Reason =
  | 'session order'
  | 'reads from'
  | 'real time'
  /** The first operation's value is older than the second's in the version order. */
  | 'older version'
  | 'same read'
  /** A read had both writes in its past and returned the second, which must therefore be the later one. */
  | 'conflict';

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
  readonly guarantee: Guarantee;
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

/** The evidence of a guarantee that was not checked, because the history has another subject. */
export const NOT_LOOKED_FOR = 'not looked for';

/** The result of one checker. */
export interface CheckResult {
  readonly guarantee: Guarantee;
  /** Meaning of the guarantee, in a sentence; present if it is a project's own. */
  readonly meaning?: string;
  /** `true` only if `evidence.chances` is greater than 0. */
  readonly holds: boolean | 'unknown';
  /** At most `maxAnomalies` of the anomalies, the smallest and earliest first. */
  readonly anomalies: readonly Anomaly[];
  /** Number of all anomalies. */
  readonly anomalyCount: number;
  readonly evidence: {
    /** Number of times that the guarantee could have been violated. */
    readonly checked: number;
    /** Description of such a chance, in a few words: "reads after an own acknowledged write". */
    readonly what: string;
  };
  /** Additional figures of the whole history, such as the number of lost elements. */
  readonly facts?: { readonly [name: string]: Value };
  /** The reason why the answer is `unknown`. */
  readonly why?: string;
  /** Present if the answer is `unknown` because the deadline passed. */
  readonly timedOut?: true;
  /**
   * The guarantee from which this answer and its evidence were derived, if this guarantee's own checker could not
   * decide.
   */
  readonly impliedBy?: Guarantee;
}

/** The time limit of a check, as `deadlineIn` makes it. */
export interface Deadline {
  /** Returns the milliseconds that are left; 0 once the deadline has passed. */
  remainingMs(): number;
  /**
   * Runs `work`, and interrupts it `graceMs` (default 0) after the deadline. Returns undefined if it was interrupted, or
   * not started because the deadline had passed.
   */
  run<T>(work: () => T, graceMs?: number): T | undefined;
}

/** Runs a step that a result can do without. Returns undefined if the deadline, if there is one, stopped it. */
export function beforeDeadline<T>(deadline: Deadline | undefined, work: () => T): T | undefined {
  return deadline ? deadline.run(work) : work();
}

/** Settings that a checker gets besides the history, and the guarantee's parameters. */
export interface CheckSettings {
  /** Minimum number of chances for a guarantee to count as kept; with fewer, it is `unknown`. */
  readonly minEvidence: number;
  readonly maxAnomalies: number;
  /** Revelations of the replicas, in order; only for simulations. */
  readonly groundTruth?: readonly GroundTruthEvent[];
  /** The time limit. A checker needs it only to cut optional work short, so that a proven violation is still reported. */
  readonly deadline?: Deadline | undefined;
}

/** Judges one guarantee. It is pure: no clock, no I/O, no cluster. */
export interface Checker {
  readonly guarantee: Guarantee;
  /** Description in one line, for `splitbrain list checkers`. */
  readonly summary: string;
  /** Guarantees that follow from this one directly, by their definitions. */
  readonly implies?: readonly Guarantee[];
  /** Names of the operations that it judges (`Operation.f`); absent if it judges all. */
  readonly operations?: readonly string[];
  /** Subjects of the histories that it judges; absent if it judges all. */
  readonly dataTypes?: readonly DataTypeName[];
  /** Returns whether a history with one of these subjects has anything for it to judge. Default: true. */
  readonly suits?: (history: History) => boolean;
  check(history: History, settings: CheckSettings): CheckResult;
}
