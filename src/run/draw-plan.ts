import type { Arbitrary } from 'fast-check';
import type { z } from 'zod';
import type { ClusterKind } from '../api/cluster.js';
import { defaultFinalRounds, type Plan } from '../api/plan.js';
import { longestRoundTripMs } from '../api/regions.js';
import type { ConvergenceBound, Target } from '../api/target.js';
import { requirementsIn } from '../api/verdict.js';
import { type StepDraft, userName, type Workload, type WorkloadContext } from '../api/workload.js';
import { findNamed, interned } from '../base/collections.js';
import { guaranteesNamed } from '../check/pipeline/registry.js';
import { generatePlan } from '../plan/generate-plan.js';
import { type Catalog, modulesOf } from './catalog.js';
import { ownCheckersOf } from './claims.js';
import { type RunSettings, SettingsError } from './settings.js';
import { requireFaults, requirePlaces } from './supported-faults.js';
import { scaleReplicaTimeouts } from './timeouts.js';
import { requireTrusted } from './trust.js';
import {
  optionProblems,
  placesOf,
  requireCapacity,
  requireCluster,
  requireContainers,
  requireMeasure,
  requireNodes,
  requireService,
  requireStartable,
} from './validate-settings.js';

/** Returns names of keys: `x`, `y`, `z`, then `k4`, `k5`, … A few keys then read well. */
function keyNames(count: number): string[] {
  return Array.from({ length: count }, (_, index) => ['x', 'y', 'z'][index] ?? interned(`k${index + 1}`));
}

/** Returns the rounds of a workload's final phase that the clients of a target support. */
function askedOf(
  { operations }: Target,
  { final: wanted = defaultFinalRounds }: Workload,
): { final?: Plan['final'] & {} } {
  const final = wanted.filter(({ f }) => operations.includes(f));
  return wanted === defaultFinalRounds && final.length === wanted.length ? {} : { final };
}

function parsed<T>(schema: z.ZodType<T>, given: unknown, whose: string): T {
  const result = schema.safeParse(given);
  if (result.success) return result.data;
  throw new SettingsError([`${whose}:`, ...optionProblems(schema, given)].join('\n  '));
}

/**
 * Returns a plan with a value for every option of its target. Plans that are older than an option get its default, which
 * is the behaviour from before the option.
 * @throws SettingsError if the target no longer has an option of the plan, or no longer takes its value
 */
export function withAllOptions(plan: Plan, catalog: Catalog): Plan {
  const target = catalog.target(plan.target);
  const nodeCount = plan.nodes.length;
  let known = completed.get(plan.options);
  if (known?.target !== target || known.nodeCount !== nodeCount) {
    const whose = `Options of ${target.name} in the plan of seed ${plan.seed}`;
    known = { target, nodeCount, options: parsed(target.options(nodeCount), plan.options, whose) };
    completed.set(plan.options, known);
  }
  return { ...plan, options: known.options };
}

/**
 * Returns a plan with a value for every option, after checking that the cluster can run it.
 * @throws SettingsError or UnknownNameError if it names something unknown, or something that the cluster cannot do
 * @throws UntrustedError if it comes from a file, and needs code that the user has not named
 */
export function runnablePlan(plan: Plan, cluster: ClusterKind, catalog: Catalog): Plan {
  requireTrusted(plan, catalog);
  const complete = withAllOptions(plan, catalog);
  const target = catalog.target(plan.target);
  catalog.workload(plan.workload);
  requireCluster(target, cluster);
  requireContainers({ cluster, targetVersion: plan.targetVersion }, target);
  requireStartable(target, complete.options);
  const kinds = [...new Set(plan.faults.map(({ kind }) => kind))];
  requireFaults(kinds, cluster, target, catalog);
  return complete;
}

/** Completed options. Thousands of plans share them while one is made smaller, and completing them takes a tenth of a short run. */
const completed = new WeakMap<
  Plan['options'],
  { readonly target: Target; readonly nodeCount: number; readonly options: Plan['options'] }
>();

/** Maximum time, in milliseconds, that a run waits by default for its replicas to settle. */
const LONGEST_QUIET_MS = 60_000;

/** Returns the pause before the final reads: that of the settings, or a longer one if the target's options need it. */
function quietFor({ quiescenceMs }: RunSettings, settling: ConvergenceBound | undefined): number {
  const needed = settling?.withinMs ?? 0;
  return needed <= LONGEST_QUIET_MS ? Math.max(quiescenceMs, needed) : quiescenceMs;
}

/**
 * Draws a plan from settings and their seed.
 * @throws SettingsError if something in them does not exist or does not fit
 */
export function drawPlan(settings: RunSettings, catalog: Catalog): Plan {
  const target = catalog.target(settings.target);
  const workload = catalog.workload(settings.workload);
  requireCluster(target, settings.cluster);
  requireNodes(target, settings.nodes);
  requireMeasure(settings);
  requireCapacity(settings);
  requireContainers(settings, target);
  requireService(target, workload, catalog);
  requireFaults(settings.faults, settings.cluster, target, catalog);
  const regions = placesOf(settings, target);
  requirePlaces(settings.faults, regions, catalog);
  const planted = settings.bugs.map((bug) =>
    findNamed(`planted bug of ${target.name}`, target.bugs, bug, ({ name }) => name),
  );
  const given = parsed(
    target.options(settings.nodes),
    Object.assign({}, ...planted.map((bug) => bug.options), settings.options),
    `Options of ${target.name} on ${settings.nodes} ${settings.nodes === 1 ? 'node' : 'nodes'}`,
  );
  const workloadOptions = parsed(
    workload.options,
    Object.assign(
      {},
      ...planted.map((bug) => (bug.workload === workload.name ? bug.workloadOptions : {})),
      settings.workloadOptions,
    ),
    `Knobs of the workload ${workload.name}`,
  );
  const { names, nameOf = (at: number) => names?.[at] ?? `n${at + 1}` } = target.nodes ?? {};
  const nodes = regions
    ? Object.keys(regions.nodes)
    : Array.from({ length: settings.nodes }, (_, index) => interned(nameOf(index)));
  const orders = settings.faults.flatMap((kind) => catalog.fault(kind).adminCommand ?? []);
  const refused = target.validate?.(given, nodes, orders, workload.operations);
  if (refused !== undefined) throw new SettingsError(refused);
  // The only object of some workloads has no name.
  const plain = keyNames((workloadOptions as { readonly keys?: number }).keys ?? 0);
  const keys = workload.keyNames?.(plain) ?? plain;
  // Replicas that are far apart need longer timeouts.
  const hasFinalReads = workload.final?.length !== 0;
  const usualMs = quietFor(
    settings,
    hasFinalReads ? target.convergenceBound?.(given, settings.faults) : undefined,
  );
  const patience = scaleReplicaTimeouts(
    target,
    { nodes, options: given, quiescenceMs: usualMs },
    regions && longestRoundTripMs(regions),
  );
  const options = { ...given, ...patience?.timeouts };
  if (!patience) completed.set(options, { target, nodeCount: nodes.length, options });
  const quorum = target.quorumSize?.(options, nodes.length);
  const { devices } = workload;
  const required = guaranteesNamed(settings.require ?? [], catalog.checkers);
  const allowUnchecked = guaranteesNamed(settings.allowUnchecked ?? [], catalog.checkers);
  const faults = settings.faults.map((kind) => catalog.fault(kind));
  const modules = modulesOf(catalog, [
    target,
    workload,
    ...faults,
    ...ownCheckersOf({ options, nodes }, target, workload, catalog),
  ]);
  return generatePlan({
    seed: settings.seed,
    target: target.name,
    workload: workload.name,
    ...(modules.length > 0 && { modules }),
    nodes,
    ...(regions && { regions }),
    ...(settings.capacity !== undefined && { capacity: settings.capacity }),
    options,
    bugs: settings.bugs,
    timeLimitMs: settings.timeLimitMs,
    operationTimeoutMs: settings.operationTimeoutMs,
    quiescenceMs: patience?.quiescenceMs ?? usualMs,
    ...(settings.containerMemoryMb !== undefined && { containerMemoryMb: settings.containerMemoryMb }),
    ...(settings.image !== undefined && { image: settings.image }),
    ...(settings.targetVersion !== undefined && { targetVersion: settings.targetVersion }),
    minEvidence: settings.minEvidence,
    ...requirementsIn(settings),
    ...(required.length > 0 && { required }),
    ...(allowUnchecked.length > 0 && { allowUnchecked }),
    keys,
    ...askedOf(target, workload),
    ...(quorum !== undefined && { quorum }),
    rate: settings.rate,
    concurrency: settings.concurrency,
    faults: settings.faults,
    faultIntervalMs: settings.faultIntervalMs,
    faultDurationMs: settings.faultDurationMs,
    workloadOptions,
    known: catalog,
    ...(devices !== undefined && { userOf: (client) => userName(client, devices) }),
    step: (client) => stepOf(workload, { client, nodeCount: nodes.length, keys, options: workloadOptions }),
  });
}

/** Thrown if a workload draws an impossible operation. The message shows a possible one. */
export class WorkloadError extends Error {
  override readonly name = 'WorkloadError';
}

/**
 * Returns the arbitrary from which a client's steps are drawn. Each step is checked.
 * @throws WorkloadError at once if the workload returns no arbitrary, and while drawing if an operation is impossible
 */
export function stepOf<Options extends object>(
  workload: Workload<Options>,
  context: WorkloadContext<Options>,
): Arbitrary<StepDraft> {
  const { name, operations } = workload;
  const { nodeCount } = context;
  const drawn = workload.step(context) as Arbitrary<StepDraft> | undefined;
  if (typeof drawn?.map !== 'function' || typeof drawn.generate !== 'function') {
    throw new WorkloadError(
      `The function step of the workload ${name} must return an arbitrary of fast-check, such as fc.constant({ f: 'read', key: keys[0], node: 0 }).`,
    );
  }
  return drawn.map((step) => {
    for (const draft of Array.isArray(step) ? (step as readonly unknown[]) : [step]) {
      const { f, node } = (draft ?? {}) as { readonly f?: unknown; readonly node?: unknown };
      const why = !operations.includes(f as string)
        ? `f must be one of its operations: ${operations.join(', ')}`
        : !Number.isInteger(node) || (node as number) < 0 || (node as number) >= nodeCount
          ? `node must be a position from 0 to ${nodeCount - 1}, as there are ${nodeCount} nodes`
          : undefined;
      if (why !== undefined) {
        throw new WorkloadError(`The workload ${name} drew ${JSON.stringify(draft)}, but ${why}.`);
      }
    }
    return step;
  });
}
