import type { z } from 'zod';
import type { Settling, Target } from '../../targets/target.js';
import { userName } from '../../workloads/users.js';
import type { Workload } from '../../workloads/workload.js';
import { guaranteesNamed } from '../checkers/registry.js';
import { requirementsIn } from '../checkers/requirements.js';
import type { ClusterKind } from '../cluster/cluster.js';
import { findNamed } from '../named.js';
import { generatePlan } from '../plan/generate-plan.js';
import { longestRoundTripMs } from '../plan/places.js';
import { askedInTheEnd, type Plan } from '../plan/plan.js';
import { builtIn, type Catalogue, modulesOf } from './catalogue.js';
import { replicaPatience } from './client-patience.js';
import { optionProblems } from './option-problems.js';
import { requireContainers } from './possible-containers.js';
import { requireFaults, requirePlaces } from './possible-faults.js';
import {
  placesOf,
  requireCapacity,
  requireCluster,
  requireMeasure,
  requireNodes,
  requireService,
  requireStartable,
} from './possible-settings.js';
import { SettingsError } from './settings-error.js';
import type { RunSettings } from './settings.js';
import { ownCheckersOf } from './shown-guarantees.js';
import { interned } from '../history/interned.js';
import { stepOf } from './step-of.js';
import { requireTrusted } from './trust.js';

/** Returns names of keys: `x`, `y`, `z`, then `k4`, `k5`, … A few keys then read well. */
function keyNames(count: number): string[] {
  return Array.from({ length: count }, (_, at) => ['x', 'y', 'z'][at] ?? interned(`k${at + 1}`));
}

/** Returns the rounds of a workload's final phase that the clients of a target support. */
function askedOf(
  { operations }: Target,
  { final: wanted = askedInTheEnd }: Workload,
): { final?: Plan['final'] & {} } {
  const final = wanted.filter(({ f }) => operations.includes(f));
  return wanted === askedInTheEnd && final.length === wanted.length ? {} : { final };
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
export function withAllOptions(plan: Plan, catalogue: Catalogue = builtIn): Plan {
  const target = catalogue.target(plan.target);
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
export function runnablePlan(plan: Plan, cluster: ClusterKind, catalogue: Catalogue = builtIn): Plan {
  requireTrusted(plan, catalogue);
  const complete = withAllOptions(plan, catalogue);
  const target = catalogue.target(plan.target);
  catalogue.workload(plan.workload);
  requireCluster(target, cluster);
  requireContainers({ cluster, targetVersion: plan.targetVersion }, target);
  requireStartable(target, complete.options);
  const kinds = [...new Set(plan.faults.map(({ kind }) => kind))];
  requireFaults(kinds, cluster, target, catalogue);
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
function quietFor({ quietMs }: RunSettings, settling: Settling | undefined): number {
  const needed = settling?.withinMs ?? 0;
  return needed <= LONGEST_QUIET_MS ? Math.max(quietMs, needed) : quietMs;
}

/**
 * Draws a plan from settings and their seed.
 * @throws SettingsError if something in them does not exist or does not fit
 */
export function drawPlan(settings: RunSettings, catalogue: Catalogue = builtIn): Plan {
  const target = catalogue.target(settings.target);
  const workload = catalogue.workload(settings.workload);
  requireCluster(target, settings.cluster);
  requireNodes(target, settings.nodes);
  requireMeasure(settings);
  requireCapacity(settings);
  requireContainers(settings, target);
  requireService(target, workload, catalogue);
  requireFaults(settings.faults, settings.cluster, target, catalogue);
  const places = placesOf(settings, target);
  requirePlaces(settings.faults, places, catalogue);
  const planted = settings.bugs.map((bug) =>
    findNamed(`planted bug of ${target.name}`, target.bugs, bug, ({ name }) => name),
  );
  const given = parsed(
    target.options(settings.nodes),
    Object.assign({}, ...planted.map((bug) => bug.options), settings.options),
    `Options of ${target.name} on ${settings.nodes} ${settings.nodes === 1 ? 'node' : 'nodes'}`,
  );
  const knobs = parsed(
    workload.knobs,
    Object.assign(
      {},
      ...planted.map((bug) => (bug.workload === workload.name ? bug.knobs : {})),
      settings.knobs,
    ),
    `Knobs of the workload ${workload.name}`,
  );
  const { names, nameOf = (at: number) => names?.[at] ?? `n${at + 1}` } = target.nodes ?? {};
  const nodes = places
    ? Object.keys(places.nodes)
    : Array.from({ length: settings.nodes }, (_, at) => interned(nameOf(at)));
  const orders = settings.faults.flatMap((kind) => catalogue.fault(kind).order ?? []);
  const refused = target.refusal?.(given, nodes, orders, workload.operations);
  if (refused !== undefined) throw new SettingsError(refused);
  // The only object of some workloads has no name.
  const plain = keyNames((knobs as { readonly keys?: number }).keys ?? 0);
  const keys = workload.keyNames?.(plain) ?? plain;
  // Replicas that are far apart need longer timeouts.
  const hasFinalReads = workload.final?.length !== 0;
  const usualMs = quietFor(settings, hasFinalReads ? target.settling?.(given, settings.faults) : undefined);
  const patience = replicaPatience(
    target,
    { nodes, options: given, quietMs: usualMs },
    places && longestRoundTripMs(places),
  );
  const options = { ...given, ...patience?.timeouts };
  if (!patience) completed.set(options, { target, nodeCount: nodes.length, options });
  const quorum = target.quorumSize?.(options, nodes.length);
  const { devices } = workload;
  const required = guaranteesNamed(settings.require ?? [], catalogue.checkers);
  const allowUnchecked = guaranteesNamed(settings.allowUnchecked ?? [], catalogue.checkers);
  const faults = settings.faults.map((kind) => catalogue.fault(kind));
  const modules = modulesOf(catalogue, [
    target,
    workload,
    ...faults,
    ...ownCheckersOf({ options, nodes }, target, workload, catalogue),
  ]);
  return generatePlan({
    seed: settings.seed,
    target: target.name,
    workload: workload.name,
    ...(modules.length > 0 && { modules }),
    nodes,
    ...(places && { places }),
    ...(settings.capacity !== undefined && { capacity: settings.capacity }),
    options,
    bugs: settings.bugs,
    timeLimitMs: settings.timeLimitMs,
    operationTimeoutMs: settings.operationTimeoutMs,
    quietMs: patience?.quietMs ?? usualMs,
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
    knobs,
    known: catalogue,
    ...(devices !== undefined && { userOf: (client) => userName(client, devices) }),
    step: (client) => stepOf(workload, { client, nodeCount: nodes.length, keys, knobs }),
  });
}
