import { z } from 'zod';
import type { Guarantee } from '../../api/checker.js';
import type { Plan } from '../../api/plan.js';
import type { Verdict } from '../../api/verdict.js';
import { unclaimedViolations } from '../../check/pipeline/hierarchy.js';
import type { History } from '../../history/operation.js';
import type { Catalog } from '../../run/catalog.js';
import { checkSimulated } from '../../run/check-run.js';
import { simulate } from '../../run/controller/simulate.js';
import { describeDivergence, verifyDeterminism } from '../../run/determinism.js';
import { drawPlan, withAllOptions } from '../../run/draw-plan.js';
import type { RunSettings } from '../../run/settings.js';
import { type EvidenceByName, seedOutcome } from './evidence.js';
import { type Failure, failureSchema, failuresOf } from './failure.js';

/** A seed of a campaign and how to run it. */
export interface SeedTask {
  /** Position in the campaign, from 0, counted over all shards. */
  readonly number: number;
  /** Name of its cell in the matrix. */
  readonly cell: string;
  readonly settings: RunSettings;
  /** Plan to simulate; default: the one that the settings generate. */
  readonly plan?: Plan;
  /** Present when the run has a planted bug, to check that the campaign would find one. */
  readonly canary?: true;
  /** Present when the seed is to be run twice and compared, whatever its outcome. */
  readonly twice?: true;
  /** Time limit for checking each seed's history, in milliseconds; absent for no limit. */
  readonly checkTimeoutMs?: number;
}

/** The result of a seed: all that a campaign keeps of its run. */
export interface SeedReport {
  readonly number: number;
  readonly cell: string;
  readonly seed: string;
  /** Also `false` when the run crashed, hung, or differed when repeated. */
  readonly valid: boolean | 'unknown';
  readonly canary?: true;
  /** Ways in which promises were broken, one for each kind and shape of anomaly. */
  readonly failures: readonly Failure[];
  /** Guarantees that were violated but not promised; absent where only promises were judged. */
  readonly unclaimedViolations?: readonly Guarantee[];
  /** The crash in a sentence: the run threw, took too long, ran out of memory, or differed when repeated. */
  readonly crash?: string;
  /** Present if the target's code cannot be simulated: the message of the error, which ends the campaign. */
  readonly replicaError?: string;
  readonly workerFailed?: true;
  /** Further crashes in the same run, so that a known crash does not hide them. */
  readonly otherCrashes?: readonly string[];
  /** The reason why the seed is unknown, if it is. */
  readonly unknownReason?: string;
  /** The simulation's rolling hash over everything that happened; absent after a crash. */
  readonly hash?: string;
  /** Evidence for the promised guarantees and for faults, which the campaign adds up. */
  readonly evidence: EvidenceByName;
  /** Number of client operations. */
  readonly operations: number;
  /** Length of the run in simulated time. `wallMs` is the real time that it took. */
  readonly simulatedMs: number;
  readonly wallMs: number;
  /** Number of times that each kind of fault struck. */
  readonly faults: Readonly<Record<string, number>>;
  /** Number of times that each probe fired. */
  readonly probes: Readonly<Record<string, number>>;
}

const count = z.number().nonnegative();

/** Schema of a seed's report, a line of a campaign's journal. */
export const seedReportSchema = z.looseObject({
  number: z.int().nonnegative(),
  cell: z.string(),
  seed: z.string(),
  valid: z.union([z.boolean(), z.literal('unknown')]),
  canary: z.literal(true).optional(),
  failures: z.array(failureSchema),
  crash: z.string().optional(),
  otherCrashes: z.array(z.string()).optional(),
  unknownReason: z.string().optional(),
  evidence: z.record(z.string(), z.looseObject({ observed: count, required: count })),
  operations: count,
  simulatedMs: count,
  wallMs: count,
  faults: z.record(z.string(), count),
  probes: z.record(z.string(), count),
});

/**
 * Draws, simulates and judges one seed. It is judged only by what the target promises, because a campaign reports nothing
 * else; failing seeds are judged by every guarantee later, and so are those that run twice, to test more checkers. A run
 * that breaks a promise is repeated before it is reported: if the second run differs, that is a failure of its own kind.
 * Never throws: a run that does, or whose verdict contradicts what the simulation knows, is reported as a crash.
 */
export async function runSeed(task: SeedTask, catalog: Catalog): Promise<SeedReport> {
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
    const report = crashReport(task, message, performance.now() - began);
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
  const beside = unclaimedViolations(verdict).map(({ guarantee }) => guarantee);
  return {
    number,
    cell,
    seed: settings.seed,
    ...(canary && { canary }),
    valid: crash === undefined ? valid : false,
    failures: failuresOf(verdict, history),
    ...(beside.length > 0 && { unclaimedViolations: beside }),
    evidence,
    ...(why !== undefined && { unknownReason: why }),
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
export function crashReport(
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

/** Runs the seeds of a campaign, on threads that simulate or on real clusters. */
export interface SeedRunner {
  /** Number of seeds that run at the same time. */
  readonly workers: number;
  /**
   * Runs a seed. A run that throws is reported as a crash; this rejects only when the machine itself fails, which ends
   * the campaign.
   */
  readonly run: (task: SeedTask, signal?: AbortSignal) => Promise<SeedReport>;
}
