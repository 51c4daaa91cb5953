import { z } from 'zod';
import type { ClusterKind } from '../api/cluster.js';
import type { Plan } from '../api/plan.js';
import { regionNames, type Regions, regionsWith } from '../api/regions.js';
import { isServer } from '../api/server.js';
import type { Target } from '../api/target.js';
import type { Workload } from '../api/workload.js';
import { MIN_MEMORY_MB } from '../cluster/docker/memory-limit.js';
import { INSPECT } from '../history/operation.js';
import type { Catalog } from './catalog.js';
import { type RunSettings, SettingsError } from './settings.js';
import { clustersFor } from './supported-faults.js';

/** @throws SettingsError if a target cannot run on a cluster, with the reason and the clusters that can run it */
export function requireCluster({ name, nodes }: Target, cluster: ClusterKind): void {
  const able = clustersFor({ nodes });
  if (able.includes(cluster)) return;
  const why = nodes?.clusterRestriction ?? 'It is made of replicas, which are started for each run.';
  throw new SettingsError(
    `The target ${name} cannot run on the ${cluster} cluster. ${why} Use ${able.map((kind) => `--cluster ${kind}`).join(' or ')}.`,
  );
}

/** @throws SettingsError if a target has fewer nodes than requested */
export function requireNodes({ name, nodes }: Target, count: number): void {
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
export function placesOf(
  { regions, nodes: count, concurrency }: RunSettings,
  { name, nodes }: Target,
): Regions | undefined {
  if (!regions) return undefined;
  const strange = Object.keys(regions).find((place) => !(regionNames as readonly string[]).includes(place));
  if (strange !== undefined) {
    throw new SettingsError(`There is no place ${strange}. There are: ${regionNames.join(', ')}.`);
  }
  if (nodes?.names ?? nodes?.nameOf) {
    throw new SettingsError(
      `The nodes of the target ${name} have names of their own, so leave out --regions.`,
    );
  }
  const placed = regionsWith(regions, concurrency);
  const sum = Object.keys(placed.nodes).length;
  if (sum === count) return placed;
  throw new SettingsError(`--regions has ${sum} nodes, but --nodes ${count}. Leave out one of them.`);
}

/** Maximum number of operations in a plan, which is held in memory. */
const MAX_OPERATIONS = 5_000_000;

/** @throws SettingsError if there would be too many operations */
export function requireMeasure({ rate, timeLimitMs }: RunSettings): void {
  const count = (rate * timeLimitMs) / 1000;
  if (count <= MAX_OPERATIONS) return;
  const fits = (MAX_OPERATIONS * 1000) / timeLimitMs;
  throw new SettingsError(
    `${rate} operations per second for ${timeLimitMs / 1000} s are ${Math.round(count).toLocaleString('en')}, and a run can have ${MAX_OPERATIONS.toLocaleString('en')}. Use --rate ${Number(fits.toPrecision(2))} or less, or a shorter --time-limit.`,
  );
}

/** @throws SettingsError if nodes of a real cluster are to have a limited capacity */
export function requireCapacity({ capacity, cluster }: RunSettings): void {
  if (capacity === undefined || cluster === 'simulation') return;
  throw new SettingsError(
    `Only simulated nodes can have a capacity, and the cluster is ${cluster}. Leave out --capacity, or use --cluster simulation.`,
  );
}

/** @throws SettingsError if the target's nodes cannot be started on this machine */
export function requireStartable({ nodes }: Target, options: Plan['options']): void {
  try {
    nodes?.checkPrerequisites?.(options);
  } catch (error) {
    throw new SettingsError((error as Error).message);
  }
}

/** Returns whether the clients of a target support all operations of a workload. `inspect` is optional. */
export function supportsWorkload(
  { name, operations }: Pick<Target, 'name' | 'operations'>,
  workload: Pick<Workload, 'operations' | 'onlyTarget'>,
): boolean {
  if (workload.onlyTarget !== undefined && workload.onlyTarget !== name) return false;
  return workload.operations.every((f) => f === INSPECT || operations.includes(f));
}

/** @throws SettingsError if the target's clients lack operations of the workload, with those that fit */
export function requireService(target: Target, workload: Workload, { targets, workloads }: Catalog): void {
  if (supportsWorkload(target, workload)) return;
  const strange = workload.operations.filter((f) => f !== INSPECT && !target.operations.includes(f));
  const served = workloads.filter((workload) => supportsWorkload(target, workload)).map(({ name }) => name);
  const able = targets.filter((target) => supportsWorkload(target, workload)).map(({ name }) => name);
  const why =
    strange.length > 0
      ? `its clients do not know ${strange.join(', ')}`
      : 'its clients mean something else by the same operations';
  throw new SettingsError(
    `The target ${target.name} cannot serve the workload ${workload.name}: ${why}. Workloads that it serves: ${served.join(', ')}. Targets that serve ${workload.name}: ${able.join(', ')}.`,
  );
}

type ContainerSettings = Pick<RunSettings, 'cluster' | 'containerMemoryMb' | 'image' | 'targetVersion'>;

/**
 * Checks the settings that are about containers: their memory, image and version.
 * @throws SettingsError if one does not fit the target or the cluster
 */
export function requireContainers(settings: ContainerSettings, target: Target): void {
  requireMemory(settings);
  requireContained(settings, target);
  requireVersion(settings, target);
}

/** @throws SettingsError if containers would have too little memory */
function requireMemory({ containerMemoryMb: given = MIN_MEMORY_MB }: ContainerSettings): void {
  if (given >= MIN_MEMORY_MB) return;
  throw new SettingsError(
    `A container needs at least ${MIN_MEMORY_MB} MB of memory, but --container-memory is ${given}.`,
  );
}

/** @throws SettingsError if an image was chosen for nodes that are no servers in containers */
function requireContained({ cluster, image }: ContainerSettings, { name, nodes }: Target): void {
  if (image === undefined || (cluster === 'docker' && isServer(nodes))) return;
  throw new SettingsError(
    isServer(nodes)
      ? `An image is for containers, and the cluster is ${cluster}. Leave out --image, or use --cluster docker.`
      : `The nodes of ${name} are splitbrain’s own, which need no image. Leave out --image, or choose a database: splitbrain list targets.`,
  );
}

/** @throws SettingsError if a version was chosen that the target does not offer */
function requireVersion({ targetVersion, cluster }: ContainerSettings, { name, nodes }: Target): void {
  const versions = (cluster === 'docker' && isServer(nodes) && nodes.definition.versions) || [];
  if (targetVersion === undefined || versions.includes(targetVersion)) return;
  throw new SettingsError(
    versions.length > 0
      ? `The target ${name} has no version ${targetVersion}. There are: ${versions.join(', ')}.`
      : `The target ${name} offers no choice of versions on the ${cluster} cluster. Leave out --version${isServer(nodes) ? ', or name an --image that has another one' : ''}.`,
  );
}

type Property = z.core.JSONSchema.JSONSchema;

/** Kinds of zod's issues that a value has if it is not of the expected type or range. */
const mismatches: ReadonlySet<string> = new Set([
  'invalid_type',
  'invalid_value',
  'invalid_union',
  'too_small',
  'too_big',
]);

/**
 * Returns a line for each thing that is wrong with the options of a target or the knobs of a workload: what was expected,
 * and what came. Messages that the schema has of its own are kept.
 */
export function optionProblems(schema: z.ZodType, given: unknown): string[] {
  const { properties = {} } = z.toJSONSchema(schema, { io: 'input' });
  const { error } = schema.safeParse(given, {
    error(issue) {
      const [name, ...within] = issue.path ?? [];
      if (name === undefined && issue.code === 'unrecognized_keys') {
        const unknown = anyOf(issue.keys.map((key) => JSON.stringify(key)));
        return `There is no ${unknown}. There are: ${Object.keys(properties).join(', ') || 'none'}.`;
      }
      if (name === undefined || within.length > 0 || !mismatches.has(issue.code)) return undefined;
      const expected = expectedOf(properties[String(name)]);
      return expected && `expected ${expected}, but got ${JSON.stringify(issue.input) ?? 'nothing'}.`;
    },
  });
  // Further issues of an option mostly follow from its first.
  const first = error?.issues.filter(
    ({ path }, index, all) =>
      path.length === 0 || all.findIndex((one) => one.path.join() === path.join()) === index,
  );
  return [
    ...new Set(
      first?.map(({ path, message }) => (path.length === 0 ? message : `${path.join('.')}: ${message}`)),
    ),
  ];
}

/** Describes the values that an option takes; undefined for those that a few words cannot describe, such as lists. */
function expectedOf(property: Property | boolean | undefined): string | undefined {
  if (typeof property !== 'object') return undefined;
  if (property.enum) return anyOf(property.enum.map(String));
  if (property.const !== undefined) return String(property.const);
  if (property.anyOf) {
    const each = property.anyOf.map(expectedOf);
    return each.every((one) => one !== undefined) ? anyOf(each) : undefined;
  }
  switch (property.type) {
    case 'integer':
      return `a whole number${rangeOf(property)}`;
    case 'number':
      return `a number${rangeOf(property)}`;
    case 'boolean':
      return 'true or false';
    case 'null':
      return 'null';
    case 'string':
      return property.minLength === undefined && property.maxLength === undefined ? 'a text' : undefined;
    default:
      return undefined;
  }
}

/** Describes the bounds of a number, after a blank; empty if it has none. */
function rangeOf({ minimum, maximum, exclusiveMinimum, exclusiveMaximum }: Property): string {
  // Whole numbers without bounds get those of the safe integers from zod.
  const isBound = (bound: unknown): bound is number =>
    typeof bound === 'number' && Math.abs(bound) < Number.MAX_SAFE_INTEGER;
  if (isBound(minimum) && isBound(maximum)) return ` from ${minimum} to ${maximum}`;
  return [
    isBound(minimum) && ` of at least ${minimum}`,
    isBound(exclusiveMinimum) && ` above ${exclusiveMinimum}`,
    isBound(maximum) && ` of at most ${maximum}`,
    isBound(exclusiveMaximum) && ` below ${exclusiveMaximum}`,
  ]
    .filter((words) => words !== false)
    .join(' and');
}

/** Joins alternatives: `a, b or c`. */
const anyOf = (words: readonly string[]): string =>
  new Intl.ListFormat('en-GB', { type: 'disjunction' }).format(words);
