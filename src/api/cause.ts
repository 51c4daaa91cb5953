import type { Guarantee } from './checker.js';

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
