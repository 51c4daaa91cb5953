// The evidence that a pass needs.
//
// A system that serves nothing violates no safety guarantee, so the absence of anomalies means little by itself. A verdict
// is true only if the run also showed
//
// - activity: enough of the planned operations were executed, enough of those succeeded, every kind of operation succeeded
//   at some time, and the workload did not end in a long outage;
// - recovery: after all faults had healed, the final reads completed on every node, and kinds of operations that had stopped
//   working were served again (see src/run/controller/recovery-prober.ts). No long outage happened without a fault.
//
// A shortfall makes the verdict unknown. It never turns a failure into anything else. Campaigns add up the activity of their
// seeds, because faults may rightly keep a system from serving most of one seed, but each seed must recover by itself.
import {
  type Cause,
  type FaultEvidence,
  type KindEvidence,
  outcomeOf,
  type Requirements,
  requirementSchemas,
  type RunEvidence,
  type Verdict,
} from '../../api/verdict.js';
import { showText } from '../../base/escape.js';
import { formatCount, formatDuration, formatPercent, pluralize } from '../../base/format.js';
import { PROTOCOL_VIOLATION } from '../../history/event.js';
import {
  type FaultWindow,
  type History,
  kindOf,
  type Operation,
  showsProgress,
} from '../../history/operation.js';
import { isWorkloadOperation } from '../system/availability.js';

/** Thresholds for runs and plans that set none. */
export const defaultThresholds = {
  minSuccess: 0.03,
  minExecuted: 0.05,
  minRecovery: 1,
  // A system may choose consistency over availability for as long as a fault lasts.
  minDuringFaults: 0,
} as const satisfies Requirements;

/** By default, a final outage may last this many milliseconds, or half of the workload if that is longer. */
const TOLERATED_OUTAGE_MS = 10_000;

/** The same for an outage that no fault explains. */
const TOLERATED_FAULT_FREE_OUTAGE_MS = 5_000;

/** The thresholds as options of the command line and of config files. */
export const thresholdOptions = {
  minSuccess: {
    schema: requirementSchemas.minSuccess,
    option: '--min-success <share>',
    notation: 'share',
    help: 'share of operations that must succeed for a pass; less is unknown',
    defaultHelp: formatPercent(defaultThresholds.minSuccess),
  },
  minExecuted: {
    schema: requirementSchemas.minExecuted,
    option: '--min-executed <share>',
    notation: 'share',
    help: 'share of the planned operations that must be executed for a pass',
    defaultHelp: formatPercent(defaultThresholds.minExecuted),
  },
  minRecovery: {
    schema: requirementSchemas.minRecovery,
    option: '--min-recovery <share>',
    notation: 'share',
    help: 'share of final reads that must complete for a pass; 0 does not require recovery at all',
    defaultHelp: formatPercent(defaultThresholds.minRecovery),
  },
  minDuringFaults: {
    schema: requirementSchemas.minDuringFaults,
    option: '--min-during-faults <count>',
    notation: 'whole',
    help: 'operations that must succeed during faults for a pass',
    defaultHelp: String(defaultThresholds.minDuringFaults),
  },
  maxOutageMs: {
    schema: requirementSchemas.maxOutageMs,
    option: '--max-outage <duration>',
    notation: 'duration',
    help: 'longest outage that a pass may have at the end of the workload, or while no fault lasts',
    defaultHelp: `half of the workload, at least ${TOLERATED_OUTAGE_MS / 1000}s and ${TOLERATED_FAULT_FREE_OUTAGE_MS / 1000}s`,
  },
} as const;

/** Number of operations below which a share says nothing: hand-written histories and shrunk plans have fewer. */
export const MIN_SAMPLE = 20;

/** The same for one kind of operation in a run. Clients that wait for timeouts get to make few attempts. */
const MIN_ATTEMPTS = 5;

/** What the plan of a run adds to its history. */
export interface PlanExpectations {
  /** Number of operations that clients were to invoke. */
  readonly operations: number;
  /** Processes from this number on belong to the harness, not to the workload. */
  readonly firstFinalProcess: number;
  /** True if the run ends with final reads. */
  readonly hasFinalReads: boolean;
}

/** Counts what a run did. */
export function measureEvidence(history: History, expected?: PlanExpectations): RunEvidence {
  const { operations, faults, recoveryProbes } = history;
  const isDuringFault = overlapWith(faults);
  const kinds = new Map<string, { -readonly [Field in keyof KindEvidence]: KindEvidence[Field] }>();
  let [executed, succeeded, duringFaults] = [0, 0, 0];
  const start = operations[0]?.invokedAt ?? 0;
  let [lastSuccess, lastInvocation] = [start, start];
  for (const operation of operations) {
    const { type, process, invokedAt, completedAt } = operation;
    if (!isWorkloadOperation(operation) || process >= (expected?.firstFinalProcess ?? Infinity)) continue;
    const f = kindOf(operation.f, operation.input);
    let kind = kinds.get(f);
    if (!kind) kinds.set(f, (kind = { f, executed: 0, succeeded: 0, unserved: 0 }));
    executed++;
    kind.executed++;
    lastInvocation = invokedAt;
    if (type === 'ok') {
      succeeded++;
      kind.succeeded++;
      lastSuccess = Math.max(lastSuccess, completedAt);
      if (isDuringFault(invokedAt, completedAt)) duringFaults++;
    } else if (!showsProgress(operation)) kind.unserved++;
  }
  return {
    ...(expected && { planned: Math.max(expected.operations, executed) }),
    executed,
    succeeded,
    kinds: [...kinds.values()],
    ...(faults.length > 0 && { duringFaults }),
    workloadMs: Math.round((lastInvocation - start) / 1e6),
    finalOutageMs: Math.round(Math.max(0, lastInvocation - lastSuccess) / 1e6),
    finalReads: finalReadsIn(operations),
    ...(recoveryProbes && { recoveryProbes }),
  };
}

function finalReadsIn(operations: readonly Operation[]): RunEvidence['finalReads'] {
  const reads = new Map<string, Operation>();
  for (const operation of operations) {
    if (!operation.final) continue;
    const name = JSON.stringify([operation.node, operation.f, operation.key ?? operation.input]);
    if (!reads.has(name) || showsProgress(operation)) reads.set(name, operation);
  }
  const failed = [...reads.values()].filter((read) => !showsProgress(read));
  return {
    attempted: reads.size,
    completed: reads.size - failed.length,
    failedOn: [...new Set(failed.flatMap(({ node }) => node ?? []))],
  };
}

/**
 * Returns a verdict with the evidence of its run, and unknown instead of true if that falls short of the thresholds.
 * @param expected what the plan says; undefined for a history from elsewhere
 */
export function withEvidence(
  verdict: Verdict,
  history: History,
  thresholds: Requirements,
  expected?: PlanExpectations,
): Verdict {
  const evidence = measureEvidence(history, expected);
  const causes = [
    ...[
      ...recoveryGaps(evidence, thresholds, expected),
      ...outageGaps(history, evidence, thresholds, expected),
    ].map((text): Cause => ({
      kind: 'recovery-not-shown',
      valid: 'unknown',
      text,
    })),
    ...activityGaps(evidence, thresholds).map((text): Cause => ({
      kind: 'too-little-activity',
      valid: 'unknown',
      text,
    })),
  ];
  // A failure is proven however little else happened.
  if (verdict.valid === false || causes.length === 0) return { ...verdict, evidence };
  return { ...verdict, ...outcomeOf([...causes, ...verdict.causes]), evidence };
}

const outOf = (part: number, all: number): string => `${formatCount(part)} of ${formatCount(all)}`;

function recoveryGaps(
  { finalReads: { attempted, completed, failedOn }, recoveryProbes = [] }: RunEvidence,
  { minRecovery = defaultThresholds.minRecovery }: Requirements,
  expected: PlanExpectations | undefined,
): string[] {
  if (minRecovery === 0) return [];
  const advice =
    'Check the logs of the nodes; if they only need more time, raise --quiescence; if the system is not meant to recover by itself, use --min-recovery 0.';
  const nodes = failedOn.length > 0 ? ` (failing: ${showText(failedOn.join(', '), 80)})` : '';
  return [
    expected?.hasFinalReads === true &&
      attempted === 0 &&
      'The run ended before its final reads, so it does not show that the system recovered. Run it again.',
    completed < minRecovery * attempted &&
      `${outOf(completed, attempted)} final reads completed after all faults had healed${nodes}. A pass needs ${formatPercent(minRecovery)}. ${advice}`,
    ...recoveryProbes.map(
      ({ f, node, attempts, served }) =>
        !served &&
        `${node === undefined ? 'The system' : showText(node, 30)} was not serving ${showText(f, 30)} operations when the workload ended, and served none of ${pluralize(attempts, 'retry', 'retries')} with no fault active. ${advice}`,
    ),
  ].filter((text) => text !== false);
}

/**
 * Describes the first long outage of a kind of operation during which no fault lasted, even if the system came back later. A
 * history from elsewhere may not record its faults, so it has none.
 */
function outageGaps(
  { operations, faults }: History,
  { workloadMs }: RunEvidence,
  { minRecovery, maxOutageMs = Math.max(TOLERATED_FAULT_FREE_OUTAGE_MS, workloadMs / 2) }: Requirements,
  expected: PlanExpectations | undefined,
): string[] {
  if (!expected || minRecovery === 0) return [];
  const isDuringFault = overlapWith(faults);
  const outages = new Map<string, { readonly since: number; attempts: number }>();
  for (const operation of operations) {
    const { process, invokedAt } = operation;
    if (!isWorkloadOperation(operation) || process >= expected.firstFinalProcess) continue;
    const f = kindOf(operation.f, operation.input);
    if (showsProgress(operation)) {
      outages.delete(f);
      continue;
    }
    let outage = outages.get(f);
    if (!outage || isDuringFault(outage.since, invokedAt))
      outages.set(f, (outage = { since: invokedAt, attempts: 0 }));
    if (++outage.attempts >= MIN_SAMPLE && invokedAt - outage.since > maxOutageMs * 1e6) {
      return [
        `From ${formatDuration(outage.since)} on, no ${showText(f, 30)} operation succeeded for more than ${formatDuration(maxOutageMs * 1e6)} (--max-outage), although no fault lasted. Check the logs of the nodes.`,
      ];
    }
  }
  return [];
}

function activityGaps(
  { planned, executed, succeeded, kinds, duringFaults, workloadMs, finalOutageMs }: RunEvidence,
  thresholds: Requirements,
): string[] {
  const {
    minSuccess = defaultThresholds.minSuccess,
    minExecuted = defaultThresholds.minExecuted,
    minDuringFaults = defaultThresholds.minDuringFaults,
    maxOutageMs = Math.max(TOLERATED_OUTAGE_MS, workloadMs / 2),
  } = thresholds;
  const advice =
    planned === undefined
      ? ''
      : duringFaults === undefined
        ? ' There were no faults: check the errors of the operations and the logs of the nodes.'
        : ' Use fewer or shorter faults, a longer --fault-interval, or a less busy machine.';
  const gaps = [
    executed >= MIN_SAMPLE &&
      succeeded < minSuccess * executed &&
      `Only ${outOf(succeeded, executed)} operations succeeded (${formatPercent(succeeded / executed)}); a pass needs ${formatPercent(minSuccess)} (--min-success).${advice}`,
    ...kinds.map(
      (kind) =>
        minSuccess > 0 &&
        kind.succeeded === 0 &&
        kind.unserved >= (planned === undefined ? MIN_SAMPLE : MIN_ATTEMPTS) &&
        `No ${showText(kind.f, 30)} operation succeeded in ${pluralize(kind.executed, 'attempt')}; a pass needs one of every kind.${advice}`,
    ),
    executed - succeeded >= MIN_SAMPLE &&
      finalOutageMs > maxOutageMs &&
      `No operation succeeded in the last ${formatDuration(finalOutageMs * 1e6)} of the workload; a pass allows ${formatDuration(maxOutageMs * 1e6)} (--max-outage).${advice}`,
    duringFaults !== undefined &&
      duringFaults < minDuringFaults &&
      `Only ${pluralize(duringFaults, 'operation')} succeeded during faults; a pass needs ${formatCount(minDuringFaults)} (--min-during-faults).`,
    planned !== undefined &&
      planned >= MIN_SAMPLE &&
      executed < minExecuted * planned &&
      `Only ${outOf(executed, planned)} planned operations were executed (${formatPercent(executed / planned)}); a pass needs ${formatPercent(minExecuted)} (--min-executed). Clients wait for each response: lower --rate or raise --concurrency.`,
  ];
  return gaps.filter((text) => text !== false);
}

/**
 * Returns how a run was affected by its faults: for each kind, how often it was injected, and how many operations were
 * under way while it lasted.
 * @param planned kinds to list even if none of them was injected
 */
export function faultEvidence(
  { faults, operations, failedFaults = [] }: History,
  planned: readonly string[],
): FaultEvidence[] {
  const known = [...planned, ...failedFaults.map(({ kind }) => kind)];
  const kinds = new Map<string, FaultWindow[]>(known.map((kind) => [kind, []]));
  for (const fault of faults) {
    if (fault.kind === PROTOCOL_VIOLATION) continue;
    const windows = kinds.get(fault.kind);
    if (windows) windows.push(fault);
    else kinds.set(fault.kind, [fault]);
  }
  return [...kinds].map(([kind, windows]) => {
    const during = overlapWith(windows);
    let met = 0;
    for (const { invokedAt, endedAt } of operations) if (during(invokedAt, endedAt)) met++;
    const failures = failedFaults.filter((failedFault) => failedFault.kind === kind);
    const [first] = failures;
    const why =
      first && `it could not be ${first.attempt === 'inject' ? 'injected' : 'healed'}: ${first.why}`;
    return {
      kind,
      injected: windows.length,
      operations: met,
      ...(why !== undefined && { failed: { count: failures.length, why } }),
    };
  });
}

/** Returns a function that says whether an interval overlaps one of the windows. */
export function overlapWith(windows: readonly FaultWindow[]): (from: number, to: number) => boolean {
  const sorted = [...windows].sort((a, b) => a.from - b.from);
  /** The latest end among the windows up to each index. */
  const ends: number[] = [];
  for (const { to } of sorted) ends.push(Math.max(to, ends.at(-1) ?? -Infinity));
  return (from, to) => {
    let low = 0;
    let high = sorted.length;
    while (low < high) {
      const middle = (low + high) >>> 1;
      if ((sorted[middle] as FaultWindow).from > to) high = middle;
      else low = middle + 1;
    }
    return low > 0 && (ends[low - 1] as number) >= from;
  };
}

interface Attempted {
  readonly kind: string;
  readonly failed?: { readonly count: number; readonly why: string };
}

/** Says that a fault failed, and why; undefined if it never did. */
export function describeFailedFault({ kind, failed }: Attempted): string | undefined {
  if (!failed) return undefined;
  return `The fault ${showText(kind, 30)} failed ${formatCount(failed.count)}×: ${showText(failed.why, 300)}`;
}
