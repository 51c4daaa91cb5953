// Final reads prove that data was lost or that replicas diverged only if the replicas had time to catch up first.
import type { AnomalyKind } from '../api/anomaly.js';
import type { Checker } from '../api/checker.js';
import type { Plan } from '../api/plan.js';
import { longestRoundTripMs } from '../api/regions.js';
import type { ConvergenceBound } from '../api/target.js';
import { logAnomalies } from '../check/log/anomalies.js';
import { QUORUM_READERS } from '../history/event.js';
import type { History } from '../history/operation.js';
import { faultKindsOf } from '../plan/edit-plan.js';
import type { Catalog } from './catalog.js';
import { firstFinalProcess } from './controller/session.js';
import { defaultSettings } from './settings.js';
import type { Stalls } from './stalls.js';

/** The anomalies that replication lag cannot explain. */
const PERMANENT_ANOMALIES: ReadonlySet<AnomalyKind> = new Set([
  'duplicate-element',
  'failed-write-visible',
  'lost-item',
  'read-from-the-future',
  'surplus-increment',
  'thin-air-read',
  'unexpected-element',
  'unexpected-item',
  // Only the tail of a log can lag.
  ...Object.keys(logAnomalies).filter((kind) => kind !== 'unseen-message' && kind !== 'torn-transaction'),
]);

/** Returns how long after healing the replicas of a plan may need to catch up. */
export function convergenceBound(plan: Plan, catalog: Catalog): ConvergenceBound {
  if (plan.capacity !== undefined) {
    const because = `nodes process only ${plan.capacity} messages per second, and more may still be queued`;
    return { withinMs: Infinity, because };
  }
  const roundTripMs = plan.regions && longestRoundTripMs(plan.regions);
  const declared = catalog
    .target(plan.target)
    .convergenceBound?.(plan.options, faultKindsOf(plan), roundTripMs);
  return declared ?? defaultBound(plan, catalog);
}

function defaultBound({ workload }: Plan, catalog: Catalog): ConvergenceBound {
  return {
    withinMs: catalog.workload(workload).quiescenceMs || defaultSettings.quiescenceMs,
    because: 'the target declares no convergenceBound',
  };
}

/** Returns the time from healing to the final reads, including polling. Undefined if there were no final reads. */
function waitedMs({ operations }: History, plan: Plan): number | undefined {
  const firstFinal = operations.find(({ final }) => final);
  if (!firstFinal) return undefined;
  const firstProcess = firstFinalProcess(plan);
  const firstPoll = operations.find(({ process }) => process >= firstProcess && process < QUORUM_READERS);
  return plan.quiescenceMs + Math.max(0, firstFinal.invokedAt - (firstPoll ?? firstFinal).invokedAt) / 1e6;
}

/** Explains that lag may account for the final reads, if they took place before the convergence bound. */
function earlyReadsReason(
  history: History,
  plan: Plan,
  { withinMs, because }: ConvergenceBound,
): string | undefined {
  const waited = plan.quiescenceMs >= withinMs ? undefined : waitedMs(history, plan);
  if (waited === undefined || waited >= withinMs) return undefined;
  const need = Number.isFinite(withinMs)
    ? `may need ${withinMs} ms, because ${because}. Use --quiescence ${withinMs}ms to decide`
    : `may never catch up, because ${because}`;
  return `The final reads started ${Math.round(waited)} ms after healing and found replicas that were behind, but they ${need}.`;
}

/** The minimum length of a stall after which a system may not catch up within the run. */
const LONG_STALL_MS = 1_000;

/** Explains that an overloaded machine may account for a delay, if a process stalled for long. */
function stallReason({ controller, nodes = {} }: Stalls): string | undefined {
  const stalls = [controller, ...Object.values(nodes)];
  const longestMs = Math.max(0, ...stalls.map((stall) => stall?.longestMs ?? 0));
  if (longestMs < LONG_STALL_MS) return undefined;
  return `It appears violated, but the machine was overloaded: processes stalled for up to ${(longestMs / 1000).toFixed(1)} s. Run it again with less load.`;
}

/**
 * Returns the checkers for a run. If the final reads preceded the convergence bound or the machine stalled, checkers
 * that depend on time report unknown instead of anomalies that a delay can explain. All other results are unchanged.
 */
export function checkersAllowingForLag(
  history: History,
  plan: Plan,
  catalog: Catalog,
  stalls: Stalls = {},
): readonly Checker[] {
  const stalled = stallReason(stalls);
  const bound = convergenceBound(plan, catalog);
  const behind = earlyReadsReason(history, plan, bound) ?? stalled;
  // If the user requires convergence of a design that may never converge, the default bound applies.
  const mayNeverConverge = bound.withinMs === Infinity && plan.capacity === undefined;
  const behindRequirement = mayNeverConverge
    ? (earlyReadsReason(history, plan, defaultBound(plan, catalog)) ?? stalled)
    : behind;
  const overloaded =
    plan.capacity === undefined
      ? undefined
      : `It appears violated, but nodes process only ${plan.capacity} messages per second, and requests may have been queued.`;
  const delayReasonFor = ({ guarantee, needsQuiescence }: Checker): string | undefined => {
    if (guarantee === 'liveness') return stalled ?? overloaded;
    if (guarantee === 'availability') return stalled;
    return needsQuiescence && (plan.required?.includes(guarantee) ? behindRequirement : behind);
  };
  if (behind === undefined && overloaded === undefined) return catalog.checkers;
  return catalog.checkers.map((checker): Checker => {
    const why = delayReasonFor(checker);
    if (why === undefined) return checker;
    return {
      ...checker,
      check(...args) {
        const result = checker.check(...args);
        if (result.holds !== false) return result;
        const anomalies = result.anomalies.filter(({ kind }) => PERMANENT_ANOMALIES.has(kind));
        if (anomalies.length === result.anomalies.length) return result;
        const proven = { ...result, anomalies, anomalyCount: anomalies.length };
        if (anomalies.length > 0) return proven;
        const facts = { ...result.facts, undecidedAnomalies: result.anomalyCount };
        return { ...proven, holds: 'unknown', why, facts };
      },
    };
  });
}
