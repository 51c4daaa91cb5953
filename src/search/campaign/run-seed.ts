import type { Plan } from '../../api/plan.js';
import type { Verdict } from '../../api/verdict.js';
import { violatedBeside } from '../../check/pipeline/hierarchy.js';
import type { History } from '../../history/operation.js';
import { builtIn, type Catalog } from '../../run/catalog.js';
import { simulate } from '../../run/controller/simulate.js';
import { drawPlan, withAllOptions } from '../../run/draw-plan.js';
import { checkSimulated } from '../../run/judge-simulated.js';
import { describeDivergence, verifyDeterminism } from '../../run/verify-determinism.js';
import { seedOutcome } from './evidence.js';
import { failuresOf } from './failure.js';
import type { SeedReport, SeedTask } from './seed-task.js';

/**
 * Draws, simulates and judges one seed. It is judged only by what the target promises, because a campaign reports nothing
 * else; failing seeds are judged by every guarantee later, and so are those that run twice, to test more checkers. A run
 * that breaks a promise is repeated before it is reported: if the second run differs, that is a failure of its own kind.
 * Never throws: a run that does, or whose verdict contradicts what the simulation knows, is reported as a crash.
 */
export async function runSeed(task: SeedTask, catalog: Catalog = builtIn): Promise<SeedReport> {
  const { settings, twice, checkTimeoutMs } = task;
  const began = performance.now();
  try {
    const plan = task.plan ?? drawPlan(settings, catalog);
    const { run, history, verdict } = await checkSimulated(plan, {
      claimedOnly: !twice,
      checkTimeoutMs,
      catalog,
    });
    let crash: string | undefined;
    if (twice || verdict.valid === false) {
      const again = await simulate(withAllOptions(plan, catalog), catalog.target(plan.target), {
        faults: catalog,
      });
      if (again.hash !== run.hash) {
        const divergence = await verifyDeterminism(plan, { catalog });
        crash = `Not deterministic. ${divergence ? describeDivergence(divergence) : 'Two runs differed, but two further ones did not.'}`;
      }
    }
    return {
      ...seedReport(task, plan, { history, verdict, wallMs: performance.now() - began, crash }),
      hash: run.hash,
      probes: probesOf(plan.target, run.probes),
    };
  } catch (error) {
    const { name, message } = error as Error;
    const report = crashed(task, message, performance.now() - began);
    // By name, because a project's module may have another copy of the class.
    return name === 'ReplicaError' ? { ...report, replicaError: message } : report;
  }
}

/** Returns a campaign's report of a run that was judged, wherever it ran. */
export function seedReport(
  { number, cell, settings, canary }: SeedTask,
  plan: Plan,
  { history, verdict, wallMs, crash: outsideVerdict }: CheckedRun,
): SeedReport {
  const [crash, ...otherCrashes] = [
    ...(outsideVerdict === undefined ? [] : [outsideVerdict]),
    ...verdict.causes
      .filter(({ valid, kind }) => valid === false && kind !== 'violation')
      .map(({ text }) => text),
  ];
  const { valid, evidence, why } = seedOutcome(verdict, plan.minEvidence, plan);
  const beside = violatedBeside(verdict).map(({ guarantee }) => guarantee);
  return {
    number,
    cell,
    seed: settings.seed,
    ...(canary && { canary }),
    valid: crash === undefined ? valid : false,
    failures: failuresOf(verdict, history),
    ...(beside.length > 0 && { beside }),
    evidence,
    ...(why !== undefined && { whyUnknown: why }),
    ...(crash !== undefined && { crash }),
    ...(otherCrashes.length > 0 && { otherCrashes }),
    operations: history.operations.length,
    simulatedMs: Math.round(history.endedAt / 1e6),
    wallMs,
    faults: Object.fromEntries(verdict.faults.map(({ kind, injected }) => [kind, injected])),
    probes: {},
  };
}

interface CheckedRun {
  readonly history: History;
  readonly verdict: Verdict;
  readonly wallMs: number;
  /** A reason why the run counts as crashed that its verdict does not have. */
  readonly crash?: string | undefined;
}

/** Prefixes the names of probes with that of the target, because a campaign may have several targets. */
export function probesOf(target: string, probes: Readonly<Record<string, number>>): Record<string, number> {
  return Object.fromEntries(Object.entries(probes).map(([name, count]) => [`${target}: ${name}`, count]));
}

/** Returns the report of a seed whose run did not finish. */
export function crashed(
  { number, cell, settings, canary }: SeedTask,
  crash: string,
  wallMs: number,
): SeedReport {
  return {
    number,
    cell,
    seed: settings.seed,
    valid: false,
    ...(canary && { canary }),
    failures: [],
    crash,
    evidence: {},
    operations: 0,
    simulatedMs: 0,
    wallMs,
    faults: {},
    probes: {},
  };
}
