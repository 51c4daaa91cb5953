import type { z } from 'zod';
import type { Settling, Target } from '../../targets/target.js';
import { userName } from '../../workloads/users.js';
import type { Workload } from '../../workloads/workload.js';
import type { Guarantee } from '../checkers/checker.js';
import { guaranteesNamed } from '../checkers/registry.js';
import { INSPECT } from '../checkers/inspection.js';
import type { ClusterKind } from '../cluster/cluster.js';
import { findNamed } from '../named.js';
import { generatePlan } from '../plan/generate-plan.js';
import { longestRoundTripMs, placeNames, type Places, placesWith } from '../plan/places.js';
import { askedInTheEnd, type Plan } from '../plan/plan.js';
import { builtIn, type Catalogue, modulesOf } from './catalogue.js';
import { replicaPatience } from './client-patience.js';
import { clustersFor } from './clusters-for.js';
import { optionProblems } from './option-problems.js';
import { requireContainers } from './possible-containers.js';
import { requireFaults, requirePlaces } from './possible-faults.js';
import { SettingsError } from './settings-error.js';
import type { RunSettings } from './settings.js';
import { guaranteesShownBy, ownCheckersOf } from './shown-guarantees.js';
import { interned } from '../history/interned.js';
import { stepOf } from './step-of.js';

/** Returns names of keys: `x`, `y`, `z`, then `k4`, `k5`, … A few keys then read well. */
function keyNames(count: number): string[] {
  return Array.from({ length: count }, (_, at) => ['x', 'y', 'z'][at] ?? interned(`k${at + 1}`));
}

/** @throws SettingsError if a target cannot run on a cluster, with the reason and the clusters that can run it */
function requireCluster({ name, nodes }: Target, cluster: ClusterKind): void {
  const able = clustersFor({ nodes });
  if (able.includes(cluster)) return;
  const why = nodes?.whyNotElsewhere ?? 'It is made of replicas, which are started for each run.';
  throw new SettingsError(
    `The target ${name} cannot run on the ${cluster} cluster. ${why} Use ${able.map((kind) => `--cluster ${kind}`).join(' or ')}.`,
  );
}

/** @throws SettingsError if a target has fewer nodes than requested */
function requireNodes({ name, nodes }: Target, count: number): void {
  const { names } = nodes ?? {};
  if (!names || count <= names.length) return;
  throw new SettingsError(
    `The target ${name} has no ${count} nodes, but ${names.length}: ${names.join(', ')}. Use --nodes ${names.length} or fewer.`,
  );
}

/**
 * Returns where the nodes are; undefined if no places were requested.
 * @throws SettingsError if there are no such places, or not as many nodes as requested
 */
function placesOf(
  { places, nodes: count, concurrency }: RunSettings,
  { name, nodes }: Target,
): Places | undefined {
  if (!places) return undefined;
  const strange = Object.keys(places).find((place) => !(placeNames as readonly string[]).includes(place));
  if (strange !== undefined) {
    throw new SettingsError(`There is no place ${strange}. There are: ${placeNames.join(', ')}.`);
  }
  if (nodes?.names ?? nodes?.nameOf) {
    throw new SettingsError(
      `The nodes of the target ${name} have names of their own, so leave out --places.`,
    );
  }
  const placed = placesWith(places, concurrency);
  const sum = Object.keys(placed.nodes).length;
  if (sum === count) return placed;
  throw new SettingsError(`--places has ${sum} nodes, but --nodes ${count}. Leave out one of them.`);
}

/** Maximum number of operations in a plan, which is held in memory. */
const MOST_OPERATIONS = 5_000_000;

/** @throws SettingsError if there would be too many operations */
function requireMeasure({ rate, timeLimitMs }: RunSettings): void {
  const count = (rate * timeLimitMs) / 1000;
  if (count <= MOST_OPERATIONS) return;
  const fits = (MOST_OPERATIONS * 1000) / timeLimitMs;
  throw new SettingsError(
    `${rate} operations per second for ${timeLimitMs / 1000} s are ${Math.round(count).toLocaleString('en')}, and a run can have ${MOST_OPERATIONS.toLocaleString('en')}. Use --rate ${Number(fits.toPrecision(2))} or less, or a shorter --time-limit.`,
  );
}

/** @throws SettingsError if nodes of a real cluster are to have a limited capacity */
function requireCapacity({ capacity, cluster }: RunSettings): void {
  if (capacity === undefined || cluster === 'simulation') return;
  throw new SettingsError(
    `Only simulated nodes can have a capacity, and the cluster is ${cluster}. Leave out --capacity, or use --cluster simulation.`,
  );
}

/** @throws SettingsError if the target's nodes cannot be started on this machine */
function requireStartable({ nodes }: Target, options: Plan['options']): void {
  try {
    nodes?.requireStartable?.(options);
  } catch (error) {
    throw new SettingsError((error as Error).message);
  }
}

/** Returns the rounds of a workload's final phase that the clients of a target support. */
function askedOf(
  { operations }: Target,
  { final: wanted = askedInTheEnd }: Workload,
): { final?: Plan['final'] & {} } {
  const final = wanted.filter(({ f }) => operations.includes(f));
  return wanted === askedInTheEnd && final.length === wanted.length ? {} : { final };
}

/** Returns whether the clients of a target support all operations of a workload. `inspect` is optional. */
export function serves(
  { name, operations }: Pick<Target, 'name' | 'operations'>,
  workload: Pick<Workload, 'operations' | 'servedBy'>,
): boolean {
  if (workload.servedBy !== undefined && workload.servedBy !== name) return false;
  return workload.operations.every((f) => f === INSPECT || operations.includes(f));
}

function requireService(target: Target, workload: Workload, { targets, workloads }: Catalogue): void {
  if (serves(target, workload)) return;
  const strange = workload.operations.filter((f) => f !== INSPECT && !target.operations.includes(f));
  const served = workloads.filter((one) => serves(target, one)).map(({ name }) => name);
  const able = targets.filter((one) => serves(one, workload)).map(({ name }) => name);
  const why =
    strange.length > 0
      ? `its clients do not know ${strange.join(', ')}`
      : 'its clients mean something else by the same operations';
  throw new SettingsError(
    `The target ${target.name} cannot serve the workload ${workload.name}: ${why}. Workloads that it serves: ${served.join(', ')}. Targets that serve ${workload.name}: ${able.join(', ')}.`,
  );
}

/** Guarantees that only a simulation can test, because only there the messages that replicas receive are known. */
export const needsTruth: ReadonlySet<Guarantee> = new Set<Guarantee>([
  'strong-eventual-consistency',
  ...guaranteesNamed(['terry']),
]);

/**
 * Returns the guarantees for which names and groups stand.
 * @throws UnknownNameError that lists all names
 * @throws SettingsError if the run cannot test some of them
 */
function requiredGuarantees(
  names: readonly string[],
  { workload, cluster }: Pick<RunSettings, 'workload' | 'cluster'>,
  catalogue: Catalogue,
): readonly Guarantee[] {
  const required = guaranteesNamed(names, catalogue.checkers);
  const able = guaranteesShownBy(catalogue.workload(workload), catalogue).filter(
    (name) => cluster === 'simulation' || !needsTruth.has(name),
  );
  const unable = required.filter((name) => !able.includes(name));
  if (unable.length === 0) return required;
  throw new SettingsError(
    `The workload ${workload} on the ${cluster} cluster cannot show ${unable.join(', ')}, so they cannot be required. It can show: ${able.join(', ')}.`,
  );
}

/**
 * Returns a plan that requires these guarantees in place of those that it required before; the same plan if no names are
 * given.
 * @throws UnknownNameError that lists all names
 * @throws SettingsError if the plan's workload cannot test some of them
 */
export function requiring(
  plan: Plan,
  names: readonly string[] | undefined,
  cluster: ClusterKind = 'simulation',
  catalogue: Catalogue = builtIn,
): Plan {
  if (names === undefined) return plan;
  const { required: _, ...rest } = plan;
  const required = requiredGuarantees(names, { workload: plan.workload, cluster }, catalogue);
  return required.length > 0 ? { ...rest, required } : rest;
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
 */
export function runnablePlan(plan: Plan, cluster: ClusterKind, catalogue: Catalogue = builtIn): Plan {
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
  const usualMs = quietFor(settings, target.settling?.(given, settings.faults));
  const patience = replicaPatience(
    target,
    { nodes, options: given, quietMs: usualMs },
    places && longestRoundTripMs(places),
  );
  const options = { ...given, ...patience?.timeouts };
  if (!patience) completed.set(options, { target, nodeCount: nodes.length, options });
  const quorum = target.quorumSize?.(options, nodes.length);
  const { devices } = workload;
  const required = requiredGuarantees(settings.require ?? [], settings, catalogue);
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
    ...(required.length > 0 && { required }),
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
