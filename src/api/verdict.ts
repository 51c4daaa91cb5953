import { z } from 'zod';
import type { SourcePosition } from '../history/event.js';
import type { RecoveryProbe } from '../history/operation.js';
import type { CheckResult, Guarantee, ParameterValues } from './checker.js';
import type { Staleness } from './staleness.js';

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

/** The position of a history in the lattice of guarantees. */
export interface Lattice {
  /** Guarantees that hold, and do not follow from another one that holds. */
  readonly strongestHeld: readonly Guarantee[];
  /** Guarantees that are violated, and from which no other violated one follows. */
  readonly weakestBroken: readonly Guarantee[];
}

/** A finding that makes a verdict false. Times are nanoseconds since the start of the history. */
type Failure =
  /** A guarantee that was claimed or requested is violated. */
  | { readonly kind: 'violation'; readonly guarantee: Guarantee }
  /** A node exited or threw although no fault stopped it. */
  | { readonly kind: 'crash'; readonly nodes: readonly string[]; readonly time: number }
  /** A node did not come back after all faults had healed. */
  | { readonly kind: 'no-recovery'; readonly nodes: readonly string[] }
  /** Nodes sent messages that the protocol forbids, first at `time`. */
  | { readonly kind: 'protocol-violation'; readonly nodes: readonly string[]; readonly time: number }
  /** The number of further protocol violations, which are not listed. */
  | { readonly kind: 'more-protocol-violations'; readonly count: number };

/** A gap in the evidence that makes a verdict unknown, unless there is also a failure. */
type Gap =
  /** Neither the guarantee nor a counterpart of it can be checked for this data type or workload. */
  | { readonly kind: 'unsupported'; readonly guarantee: Guarantee }
  /** The guarantee's checker found no violation, but too few operations could have shown one. */
  | { readonly kind: 'too-little-evidence'; readonly guarantee: Guarantee }
  /** The timeout stopped the guarantee's checker, or, without a guarantee, the checks of single keys or sessions. */
  | { readonly kind: 'timeout'; readonly guarantee?: Guarantee }
  /** The guarantee's checker could not decide for another reason, such as its search budget. */
  | { readonly kind: 'undecided'; readonly guarantee: Guarantee }
  /** The run needs modules that only its plan names, so they were not loaded. */
  | { readonly kind: 'not-loaded' }
  /** Too few operations were executed or succeeded; `Verdict.evidence` has the numbers. */
  | { readonly kind: 'too-little-activity' }
  /** After all faults had healed, final reads did not complete, or a kind of operation was still not served. */
  | { readonly kind: 'recovery-not-shown' }
  /** The response of a transaction has other writes than its request. */
  | { readonly kind: 'altered-write' }
  /** No guarantee was checked at all. */
  | { readonly kind: 'nothing-checked' }
  /** A kind of fault was planned, but no operation overlapped one. */
  | { readonly kind: 'unmet-fault'; readonly fault: string };

/** A reason why a verdict is not `true`: tagged data for programs, and `text` for people. */
export type Cause = { readonly text: string } & (
  | ({ readonly valid: false } & Failure)
  | ({ readonly valid: 'unknown' } & Gap)
);

/**
 * Returns the fields of a verdict that follow from its causes, failures first. Every verdict gets `valid` from here, so
 * none is false or unknown without a cause. To add one: `{ ...verdict, ...outcomeOf([...verdict.causes, cause]) }`.
 */
export function outcomeOf(given: readonly Cause[]): {
  readonly valid: boolean | 'unknown';
  readonly reasons: readonly string[];
  readonly causes: readonly Cause[];
} {
  const causes = [
    ...given.filter(({ valid }) => valid === false),
    ...given.filter(({ valid }) => valid === 'unknown'),
  ];
  return { valid: causes[0]?.valid ?? true, reasons: causes.map(({ text }) => text), causes };
}

const share = z.number().min(0).max(1);

/** Returns why a text is not a regular expression; undefined if it is one. */
export function patternProblem(pattern: string): string | undefined {
  try {
    return new RegExp(pattern).test('') ? 'it matches every line, even an empty one' : undefined;
  } catch (error) {
    return (error as Error).message;
  }
}

const pattern = z.string().superRefine((text, context) => {
  const problem = patternProblem(text);
  if (problem !== undefined) context.addIssue(`expected a regular expression for log lines, but ${problem}`);
});

/** Schemas of what a run must achieve besides the claims of its target. Settings and plans share them. */
export const requirementSchemas = {
  /** Share of operations that must be served; less is a failure. */
  minAvailability: share.optional(),
  /** Regular expressions; a log line that matches one is a failure. */
  failOnLog: z.array(pattern).readonly().optional(),
  // Thresholds of the evidence that a pass needs, with defaults in run-evidence.ts.
  minSuccess: share.optional(),
  minExecuted: share.optional(),
  minRecovery: share.optional(),
  minDuringFaults: z.int().nonnegative().optional(),
  maxOutageMs: z.number().nonnegative().optional(),
};

/** What a run must achieve besides the claims of its target. */
export type Requirements = Readonly<z.infer<z.ZodObject<typeof requirementSchemas>>>;

/** Returns the requirements that are set in settings, options or a plan, without any other field. */
export function requirementsIn(given: Requirements): Requirements {
  const names = Object.keys(requirementSchemas) as (keyof Requirements)[];
  return Object.fromEntries(
    names.flatMap((name) => (given[name] === undefined ? [] : [[name, given[name]]])),
  );
}
