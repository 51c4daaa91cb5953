import type { Lattice } from '../check/pipeline/lattice.js';
import type { ParameterValues } from '../check/pipeline/registry.js';
import type { Staleness } from '../check/staleness/measure-staleness.js';
import type { SourcePosition } from '../history/event.js';
import type { RecoveryProbe } from '../history/operation.js';
import type { Cause } from './cause.js';
import type { CheckResult, Guarantee } from './checker.js';

/** A guarantee that a target claims under its options, or that a run requires, with the guarantee's parameters. */
export interface Claim extends ParameterValues {
  readonly guarantee: Guarantee;
  /** The reason, in a sentence: the options from which it follows. */
  readonly because: string;
  /** Present if the target does not claim the guarantee in this run, but the user requires it. */
  readonly required?: true;
  /** Names that were claimed or requested, and are checked as this guarantee, their counterpart for the data type. */
  readonly mappedFrom?: readonly string[];
  /** Present if a target makes the claim only for workloads that can check it under this name. */
  readonly ifCheckable?: true;
}

/** A guarantee with the result of its checker. */
export interface GuaranteeResult extends CheckResult {
  /** Present if the target promised the guarantee. */
  readonly claim?: Claim;
}

/** The effect of one kind of fault on a run. */
export interface FaultEvidence {
  readonly kind: string;
  /** Number of times that the fault was injected. */
  readonly injected: number;
  /** Number of client operations that were under way while it lasted. */
  readonly operations: number;
  /** Present if it could not be injected or healed each time. */
  readonly failed?: {
    /** Number of attempts that failed. */
    readonly count: number;
    /** The first error, such as `it could not be injected: there is no node n9`. */
    readonly why: string;
  };
}

/** Promises that do not count in a run, because one of its faults may break them. */
export interface SuspendedClaims {
  /** The kind of fault. */
  readonly fault: string;
  readonly guarantees: readonly Guarantee[];
  /** The reason why the fault may break them, as a clause that follows "because". */
  readonly because: string;
}

/** What a run did. Apart from `finalReads` and `recoveryProbes`, all numbers are about the operations of the workload. */
export interface RunEvidence {
  /** Number of operations in the plan; absent for a history without one. */
  readonly planned?: number;
  /** Number of operations that were invoked. A client that waits for responses falls behind its plan. */
  readonly executed: number;
  /** Number of operations that ended in `ok`. */
  readonly succeeded: number;
  /** The same for each kind of operation, and how many were not served at all. */
  readonly kinds: readonly KindEvidence[];
  /** Number of operations that succeeded while a fault lasted; absent if there was no fault. */
  readonly duringFaults?: number;
  /** Milliseconds from the first invocation to the last. */
  readonly workloadMs: number;
  /** Milliseconds from the last success to the last invocation. */
  readonly finalOutageMs: number;
  /** Final reads, counted once however often they were retried, and the nodes on which some never completed. */
  readonly finalReads: {
    readonly attempted: number;
    readonly completed: number;
    readonly failedOn: readonly string[];
  };
  /** Retries of kinds of operations that had stopped working; absent if none was needed. */
  readonly recoveryProbes?: readonly RecoveryProbe[];
}

/** Outcomes of one kind of operation, such as `write`. */
export interface KindEvidence {
  readonly f: string;
  readonly executed: number;
  readonly succeeded: number;
  readonly unserved: number;
}

/** The result of a run, as stored in `verdict.json`. */
export interface Verdict {
  readonly version: 1;
  /**
   * `false`: a promise was broken. `unknown`: a promise could not be judged, or there is too little evidence. Otherwise
   * `true`.
   */
  readonly valid: boolean | 'unknown';
  /** The reasons why it is not `true`, a sentence each. */
  readonly reasons: readonly string[];
  /** The same reasons as tagged data, in the same order. Empty exactly if `valid` is `true`. */
  readonly causes: readonly Cause[];
  readonly results: readonly GuaranteeResult[];
  /** The recognised subject of a history from a file; absent for runs, because their plan names the workload. */
  readonly dataType?: { readonly name: string; readonly title: string };
  /** Places in the file of the operations that anomalies name, by `index`; present if a file was judged. */
  readonly sourcePositions?: { readonly [index: string]: SourcePosition };
  /** True if the guarantees were only requested, and not promised. */
  readonly asked?: boolean;
  /** Promises of the target that do not count under the faults of this run. */
  readonly suspended?: readonly SuspendedClaims[];
  /** Claims that the run could not check and did not have to: those for other workloads, and `--allow-unchecked`. */
  readonly unchecked?: readonly Guarantee[];
  /** The strongest guarantees that hold and the weakest that are violated; absent in verdicts of earlier versions. */
  readonly lattice?: Lattice;
  /** Staleness of the reads; only for histories of registers. */
  readonly staleness?: Staleness;
  readonly operations: { readonly ok: number; readonly fail: number; readonly info: number };
  /** What the run did, on which a pass rests; absent in verdicts of earlier versions. */
  readonly evidence?: RunEvidence;
  readonly faults: readonly FaultEvidence[];
}
