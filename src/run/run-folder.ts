import { existsSync, lstatSync, readFileSync, readlinkSync, rmSync, statSync, symlinkSync } from 'node:fs';
import { basename, dirname, join, relative, resolve } from 'node:path';
import { z } from 'zod';
import type { AnomalyKind } from '../api/anomaly.js';
import { type Guarantee, guaranteeSchema } from '../api/checker.js';
import { type ClusterKind, clusterKinds } from '../api/cluster.js';
import type { KnownFaults } from '../api/fault.js';
import type { Plan } from '../api/plan.js';
import type { Target } from '../api/target.js';
import type { Verdict } from '../api/verdict.js';
import { makeDirectory, writeFileAtomic } from '../base/files.js';
import type { Checkpoint } from '../cluster/simulation/timeline.js';
import { hashFile } from '../history/formats/jsonl.js';
import { type GroundTruthEvent, readGroundTruth } from '../history/ground-truth.js';
import { formatJson } from '../history/json.js';
import { parseJson } from '../history/parser.js';
import { parsePlan } from '../plan/parse-plan.js';
import { type Explanation, explanationSchema } from './explanation.js';
import type { Figures } from './message-log.js';
import { summarizeRun } from './run-summary.js';
import type { KeptSchedule } from './schedule.js';
import type { Stalls } from './stalls.js';
import { createFolderInside, createUniqueFolder, datedName } from './store-paths.js';

/** The circumstances of a run that are not part of its plan. Some are needed to repeat it. */
export interface RunEnvironment {
  readonly cluster: ClusterKind;
  readonly splitbrain: string;
  readonly node: string;
  readonly platform: string;
  /** Time at which the run began, in ISO 8601. */
  readonly startedAt: string;
  readonly wallMs: number;
  /** sha256 of `history.jsonl`. */
  readonly historyHash: string;
  /** sha256 of `ground-truth.jsonl`; only for simulations. */
  readonly groundTruthHash?: string;
  /** Rolling hash over all events; only for simulations. */
  readonly eventHash?: string;
  /** Rolling hash before every thousandth event; only for simulations. */
  readonly checkpoints?: readonly Checkpoint[];
  /** Round trip to the nodes before operations began, in milliseconds; only for real clusters. */
  readonly roundTripMs?: number;
  /** Timeout of the clients, in milliseconds: the plan's, or a longer one if the nodes answered slowly; only for real clusters. */
  readonly operationTimeoutMs?: number;
  /** Options of the target that were made longer because the nodes answered slowly. */
  readonly timeouts?: Readonly<Record<string, number>>;
  /** Standstills of processes because the machine was too busy; only for real clusters. */
  readonly stalls?: Stalls;
  /** Messages, latencies and availability, if the harness carried the messages. */
  readonly statistics?: Figures;
  /** Reason why the run ended early. */
  readonly interrupted?: string;
}

const environmentSchema = z.looseObject({
  cluster: z.enum(clusterKinds),
  splitbrain: z.string(),
  node: z.string(),
  platform: z.string(),
  startedAt: z.string(),
  wallMs: z.number(),
  historyHash: z.string(),
  groundTruthHash: z.string().optional(),
  eventHash: z.string().optional(),
  checkpoints: z.array(z.looseObject({ at: z.number(), hash: z.string() })).optional(),
  interrupted: z.string().optional(),
});

/** The failure for which a campaign has kept a run, with notes on it. */
export interface SavedFailureKind {
  readonly guarantee: Guarantee;
  readonly kind: AnomalyKind;
  readonly [noted: string]: unknown;
}

const scheduleSchema = z.looseObject({
  crashes: z.int().nonnegative(),
  steps: z.array(z.looseObject({ kind: z.string(), at: z.string(), events: z.array(z.looseObject({})) })),
});

const failureSchema = z.looseObject({ guarantee: guaranteeSchema, kind: z.string() });

/** Thrown if a path is not a run. */
export class NoRunError extends Error {
  override readonly name = 'NoRunError';
}

/** Names of the files in a run's folder. */
const RUN_FILES: readonly string[] = [
  'plan.json',
  'history.jsonl',
  'ground-truth.jsonl',
  'messages.jsonl',
  'verdict.json',
  'summary.json',
  'environment.json',
  'failure.json',
  'schedule.json',
  'explanation.json',
  'index.html',
];

/** Returns whether a path has the name of one of a run's files. */
export function isRunFile(path: string): boolean {
  return RUN_FILES.includes(basename(path));
}

/** The files of a run. Each stage can be repeated from the file before it. */
export class RunFolder {
  readonly path: string;
  readonly #onLeftOut: (text: string) => void;
  /** The revelations that were read last, because several stages need them, and the hash of their file. */
  #groundTruth:
    | { readonly hash: string; readonly truthEvents: readonly GroundTruthEvent[] | undefined }
    | undefined;

  /** @param onLeftOut called for each file that is ignored because it is damaged, with the reason */
  constructor(path: string, onLeftOut: (text: string) => void = () => {}) {
    this.path = path;
    this.#onLeftOut = onLeftOut;
  }

  /**
   * Creates a folder `store/<target>/<workload>/<time>-<seed>`, and lets `store/latest` point to it.
   * @throws OutsideError if a link in the store leads out of it
   */
  static create(store: string, plan: Pick<Plan, 'target' | 'workload' | 'seed'>, at: Date): RunFolder {
    const parent = createFolderInside(store, plan.target, plan.workload);
    const path = createUniqueFolder(join(parent, datedName(at, plan.seed)));
    const latest = join(store, 'latest');
    if (lstatSync(latest, { throwIfNoEntry: false })?.isSymbolicLink()) rmSync(latest, { force: true });
    try {
      symlinkSync(relative(dirname(latest), path), latest);
    } catch (error) {
      // Something else has that name, or another run has just become the newest.
      if ((error as NodeJS.ErrnoException).code !== 'EEXIST') throw error;
    }
    return new RunFolder(path);
  }

  /**
   * Returns the run at a path, which is its folder, a link to it such as `store/latest`, or one of its files.
   * @throws NoRunError if there is nothing, or a file with another name, which may not belong to the run beside it
   */
  static open(path: string, onLeftOut?: (text: string) => void): RunFolder {
    const full = resolve(path);
    if (!existsSync(full)) {
      throw new NoRunError(
        `There is no run at ${path}. A run is a folder such as store/latest; \`splitbrain test\` makes one.`,
      );
    }
    if (statSync(full).isDirectory()) return new RunFolder(followed(full), onLeftOut);
    if (isRunFile(full)) return new RunFolder(followed(dirname(full)), onLeftOut);
    throw new NoRunError(
      `${path} is neither the folder of a run, such as store/latest, nor one of its files: ${RUN_FILES.join(', ')}.`,
    );
  }

  /** Creates the folder again, after removing its old contents or a link in its place. */
  empty(): void {
    rmSync(this.path, { recursive: true, force: true });
    makeDirectory(this.path);
  }

  get planFile(): string {
    return join(this.path, 'plan.json');
  }
  get historyFile(): string {
    return join(this.path, 'history.jsonl');
  }
  /** File with the revelations of replicas; only for simulations. */
  get groundTruthFile(): string {
    return join(this.path, 'ground-truth.jsonl');
  }
  /** File with the messages between clients, nodes and services, if the harness carried them. */
  get messagesFile(): string {
    return join(this.path, 'messages.jsonl');
  }
  get verdictFile(): string {
    return join(this.path, 'verdict.json');
  }
  get summaryFile(): string {
    return join(this.path, 'summary.json');
  }
  get reportFile(): string {
    return join(this.path, 'index.html');
  }
  get environmentFile(): string {
    return join(this.path, 'environment.json');
  }
  /** File with the failure for which a campaign has kept the run. */
  get failureFile(): string {
    return join(this.path, 'failure.json');
  }
  /** File that says from when on the failure was likely, if that was asked. */
  get explanationFile(): string {
    return join(this.path, 'explanation.json');
  }
  /** File with the schedule of the run, if a search through all schedules of a small case has found it. */
  get scheduleFile(): string {
    return join(this.path, 'schedule.json');
  }
  get logs(): string {
    return join(this.path, 'logs');
  }

  write(file: string, value: unknown): void {
    writeFileAtomic(file, `${formatJson(value, 2)}\n`);
  }

  /** Writes the verdict, and the summary from which lists of runs are made. */
  writeVerdict(plan: Plan, verdict: Verdict, targets: readonly Target[]): void {
    this.write(this.verdictFile, verdict);
    const files = { plan, environment: this.readEnvironment(), verdict };
    this.write(this.summaryFile, summarizeRun(files, targets));
  }

  writePlan(plan: Plan): void {
    this.write(this.planFile, plan);
  }

  /** @throws NoRunError if there is no plan; PlanError if the file is not a plan */
  readPlan(known?: KnownFaults): Plan {
    if (!existsSync(this.planFile)) {
      throw new NoRunError(`${this.path} holds no plan.json, so it is not a run.`);
    }
    return parsePlan(readFileSync(this.planFile, 'utf8'), known);
  }

  /** Returns the failure for which a campaign has kept the run; undefined if there is none, or the file is damaged. */
  readFailure(): SavedFailureKind | undefined {
    return this.#readOptional(this.failureFile, failureSchema) as SavedFailureKind | undefined;
  }

  /** Returns undefined if there is none, if the file is damaged, or if it explains another run. */
  readExplanation(): Explanation | undefined {
    const explanation = this.#readOptional(this.explanationFile, explanationSchema) as
      | Explanation
      | undefined;
    return explanation?.eventHash === this.readEnvironment()?.eventHash ? explanation : undefined;
  }

  /** Returns the schedule of the run; undefined if it has none, or the file is damaged. */
  readSchedule(): KeptSchedule | undefined {
    return this.#readOptional(this.scheduleFile, scheduleSchema) as KeptSchedule | undefined;
  }

  /** Returns undefined if there is none, or the file is damaged. */
  readEnvironment(): RunEnvironment | undefined {
    return this.#readOptional(this.environmentFile, environmentSchema) as RunEnvironment | undefined;
  }

  /**
   * Returns the revelations of replicas, if a simulation recorded them completely. Those of an interrupted run, or of changed
   * files, would not match the history.
   */
  readGroundTruth(): readonly GroundTruthEvent[] | undefined {
    if (!existsSync(this.groundTruthFile)) return undefined;
    const { historyHash, groundTruthHash: truthHash, interrupted } = this.readEnvironment() ?? {};
    const hash = hashFile(this.groundTruthFile);
    const isWhole =
      interrupted === undefined &&
      historyHash === hashFile(this.historyFile) &&
      (truthHash === undefined || truthHash === hash);
    try {
      if (isWhole) {
        if (this.#groundTruth?.hash !== hash)
          this.#groundTruth = { hash, truthEvents: readGroundTruth(this.groundTruthFile) };
        return this.#groundTruth.truthEvents;
      }
      this.#onLeftOut(
        `${this.groundTruthFile} is left out: the run was interrupted, or its files have changed since, so it may not match the history.`,
      );
    } catch (error) {
      this.#onLeftOut(`${this.groundTruthFile} is left out: ${(error as Error).message}`);
    }
    return undefined;
  }

  #readOptional(file: string, schema: z.ZodType): unknown {
    if (!existsSync(file)) return undefined;
    try {
      return schema.parse(parseJson(readFileSync(file, 'utf8')));
    } catch (error) {
      const why = error instanceof z.ZodError ? z.prettifyError(error) : (error as Error).message;
      this.#onLeftOut(`${file} is damaged, and left out: ${why}`);
      return undefined;
    }
  }
}

/** Returns where a link leads, or the path itself: `store/latest` is another run tomorrow. */
const followed = (path: string): string =>
  lstatSync(path).isSymbolicLink() ? resolve(dirname(path), readlinkSync(path)) : path;

/**
 * Returns the plan at a path. The folder of a run, or one of its files, stands for the plan of that run; any other file must
 * be a plan itself.
 * @param onLeftOut called for each optional file of a run that is damaged
 * @param known the faults that the plan may have
 * @throws NoRunError if there is no run at the path; PlanError if the file is not a plan
 */
export function readPlanAt(
  path: string,
  onLeftOut?: (text: string) => void,
  known?: KnownFaults,
): { readonly plan: Plan; readonly run?: RunFolder } {
  if (statSync(path, { throwIfNoEntry: false })?.isFile() && !isRunFile(path)) {
    return { plan: parsePlan(readFileSync(path, 'utf8'), known) };
  }
  const run = RunFolder.open(path, onLeftOut);
  return { plan: run.readPlan(known), run };
}
