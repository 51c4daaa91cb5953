// Final reads prove that something is lost or has diverged only if the replicas had time to catch up before them.
import type { Settling } from '../../targets/target.js';
import type { AnomalyKind, Checker } from '../checkers/checker.js';
import type { DefinedChecker } from '../checkers/define-checker.js';
import { logAnomalyWords } from '../checkers/log/anomaly-words.js';
import { firstFinalProcess } from '../controller/client-name.js';
import { QUORUM_READERS } from '../history/event.js';
import type { History } from '../history/operation.js';
import { longestRoundTripMs } from '../plan/places.js';
import type { Plan } from '../plan/plan.js';
import type { Catalogue } from './catalogue.js';
import { defaultSettings } from './settings.js';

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
  ...Object.keys(logAnomalyWords).filter((kind) => kind !== 'unseen-message' && kind !== 'torn-transaction'),
]);

/** Returns how long after healing the replicas of a plan may need to catch up. */
export function convergenceBound(plan: Plan, catalogue: Catalogue): Settling {
  if (plan.capacity !== undefined) {
    const because = `nodes process only ${plan.capacity} messages per second, and more may still be queued`;
    return { withinMs: Infinity, because };
  }
  const kinds = [...new Set(plan.faults.map(({ kind }) => kind))];
  return (
    catalogue
      .target(plan.target)
      .settling?.(plan.options, kinds, plan.places && longestRoundTripMs(plan.places)) ?? {
      withinMs: catalogue.workload(plan.workload).quietMs || defaultSettings.quietMs,
      because: 'the target declares no bound of its own (settling)',
    }
  );
}

/** Returns the milliseconds between healing and the final reads, including polling; undefined without final reads. */
function waitedMs({ operations }: History, plan: Plan): number | undefined {
  const firstFinal = operations.find(({ final }) => final);
  if (!firstFinal) return undefined;
  const firstProcess = firstFinalProcess(plan);
  const firstPoll = operations.find(({ process }) => process >= firstProcess && process < QUORUM_READERS);
  return plan.quietMs + Math.max(0, firstFinal.invokedAt - (firstPoll ?? firstFinal).invokedAt) / 1e6;
}

/**
 * Returns the catalogue's checkers for a run. If its final reads came before the convergence bound, the checkers that rely
 * on them report unknown instead of anomalies that lag can explain.
 */
export function checkersAllowingForLag(
  history: History,
  plan: Plan,
  catalogue: Catalogue,
): readonly Checker[] {
  const { withinMs, because } = convergenceBound(plan, catalogue);
  const waited = plan.quietMs >= withinMs ? undefined : waitedMs(history, plan);
  if (waited === undefined || waited >= withinMs) return catalogue.checkers;
  const need = Number.isFinite(withinMs)
    ? `may need ${withinMs} ms, because ${because}. Use --settle ${withinMs}ms to decide`
    : `may never catch up, because ${because}`;
  const why = `The final reads began ${Math.round(waited)} ms after healing and found replicas that were behind, but they ${need}.`;
  return catalogue.checkers.map((checker): Checker => {
    if (!(checker as DefinedChecker).isAboutEnd) return checker;
    return {
      ...checker,
      check(...args) {
        const result = checker.check(...args);
        if (result.holds !== false) return result;
        const anomalies = result.anomalies.filter(({ kind }) => PERMANENT_ANOMALIES.has(kind));
        if (anomalies.length === result.anomalies.length) return result;
        const proven = { ...result, anomalies, anomalyCount: anomalies.length };
        return anomalies.length > 0 ? proven : { ...proven, holds: 'unknown', why };
      },
    };
  });
}
