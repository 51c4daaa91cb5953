// Final reads prove that something is lost or has diverged only if the replicas had time to catch up before them.
import type { AnomalyKind } from '../api/anomaly.js';
import type { Checker } from '../api/checker.js';
import type { Plan } from '../api/plan.js';
import { longestRoundTripMs } from '../api/regions.js';
import type { ConvergenceBound } from '../api/target.js';
import { logAnomalies } from '../check/log/anomalies.js';
import { QUORUM_READERS } from '../history/event.js';
import type { History } from '../history/operation.js';
import type { Catalog } from './catalog.js';
import { firstFinalProcess } from './controller/session.js';
import { defaultSettings } from './settings.js';
import type { Stalls } from './stalls.js';

/** Anomalies that replication lag cannot explain, so that waiting longer would not have removed them. */
const PERMANENT_ANOMALIES: ReadonlySet<AnomalyKind> = new Set([
  'duplicate-element',
  'failed-write-visible',
  'lost-item',
  'read-from-the-future',
  'surplus-increment',
  'thin-air-read',
  'unexpected-element',
  'unexpected-item',
  // In a log, only the end can lag.
  ...Object.keys(logAnomalies).filter((kind) => kind !== 'unseen-message' && kind !== 'torn-transaction'),
]);

/** Returns how long after healing the replicas of a plan may need to catch up. */
export function convergenceBound(plan: Plan, catalog: Catalog): ConvergenceBound {
  if (plan.capacity !== undefined) {
    const because = `nodes process only ${plan.capacity} messages per second, and more may still be queued`;
    return { withinMs: Infinity, because };
  }
  const kinds = [...new Set(plan.faults.map(({ kind }) => kind))];
  return (
    catalog
      .target(plan.target)
      .convergenceBound?.(plan.options, kinds, plan.regions && longestRoundTripMs(plan.regions)) ??
    defaultBound(plan, catalog)
  );
}

/** Returns the convergence bound for a target that declares none. */
function defaultBound({ workload }: Plan, catalog: Catalog): ConvergenceBound {
  return {
    withinMs: catalog.workload(workload).quiescenceMs || defaultSettings.quiescenceMs,
    because: 'the target declares no bound of its own (settling)',
  };
}

/** Returns the milliseconds between healing and the final reads, including polling; undefined without final reads. */
function waitedMs({ operations }: History, plan: Plan): number | undefined {
  const firstFinal = operations.find(({ final }) => final);
  if (!firstFinal) return undefined;
  const firstProcess = firstFinalProcess(plan);
  const firstPoll = operations.find(({ process }) => process >= firstProcess && process < QUORUM_READERS);
  return plan.quiescenceMs + Math.max(0, firstFinal.invokedAt - (firstPoll ?? firstFinal).invokedAt) / 1e6;
}

/** Returns why lag may explain what the final reads saw, if they came before the convergence bound. */
function whyTooEarly(
  history: History,
  plan: Plan,
  { withinMs, because }: ConvergenceBound,
): string | undefined {
  const waited = plan.quiescenceMs >= withinMs ? undefined : waitedMs(history, plan);
  if (waited === undefined || waited >= withinMs) return undefined;
  const need = Number.isFinite(withinMs)
    ? `may need ${withinMs} ms, because ${because}. Use --quiescence ${withinMs}ms to decide`
    : `may never catch up, because ${because}`;
  return `The final reads began ${Math.round(waited)} ms after healing and found replicas that were behind, but they ${need}.`;
}

/** Minimum duration, in milliseconds, of a stall after which a system may not catch up within the run. */
const LONG_STALL_MS = 1_000;

/** Returns why a busy machine may explain that a system was late, if processes stalled for long. */
function whyStalled({ controller, nodes = {} }: Stalls): string | undefined {
  const stalls = [controller, ...Object.values(nodes)];
  const longestMs = Math.max(0, ...stalls.map((stall) => stall?.longestMs ?? 0));
  if (longestMs < LONG_STALL_MS) return undefined;
  return `It appears violated, but the machine was too busy: processes stalled for up to ${(longestMs / 1000).toFixed(1)} s. Run it again with less load.`;
}

/**
 * Returns the catalogue's checkers for a run. If its final reads came before the convergence bound, or the machine stalled,
 * the checkers that depend on time report unknown instead of anomalies that a delay can explain. No claim is dropped: one
 * that holds, or is violated in a way that no delay explains, stays so.
 */
export function checkersAllowingForLag(
  history: History,
  plan: Plan,
  catalog: Catalog,
  stalls: Stalls = {},
): readonly Checker[] {
  const stalled = whyStalled(stalls);
  const bound = convergenceBound(plan, catalog);
  const behind = whyTooEarly(history, plan, bound) ?? stalled;
  // That a design may never converge is no excuse when the user requires that it does: the default bound applies.
  const mayNeverConverge = bound.withinMs === Infinity && plan.capacity === undefined;
  const behindRequirement = mayNeverConverge
    ? (whyTooEarly(history, plan, defaultBound(plan, catalog)) ?? stalled)
    : behind;
  const overloaded =
    plan.capacity === undefined
      ? undefined
      : `It appears violated, but nodes process only ${plan.capacity} messages per second, and requests may have been queued.`;
  const excuseFor = ({ guarantee, needsQuiescence }: Checker): string | undefined => {
    if (guarantee === 'liveness') return stalled ?? overloaded;
    if (guarantee === 'availability') return stalled;
    return needsQuiescence && (plan.required?.includes(guarantee) ? behindRequirement : behind);
  };
  if (behind === undefined && overloaded === undefined) return catalog.checkers;
  return catalog.checkers.map((checker): Checker => {
    const why = excuseFor(checker);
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
