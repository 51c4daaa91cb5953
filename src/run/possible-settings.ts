import type { ClusterKind } from '../api/cluster.js';
import type { Plan } from '../api/plan.js';
import { placeNames, placesWith, type Regions } from '../api/regions.js';
import type { Target } from '../api/target.js';
import type { Workload } from '../api/workload.js';
import { INSPECT } from '../history/operation.js';
import type { Catalog } from './catalog.js';
import { clustersFor } from './clusters-for.js';
import { SettingsError } from './settings-error.js';
import type { RunSettings } from './settings.js';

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
  const strange = Object.keys(regions).find((place) => !(placeNames as readonly string[]).includes(place));
  if (strange !== undefined) {
    throw new SettingsError(`There is no place ${strange}. There are: ${placeNames.join(', ')}.`);
  }
  if (nodes?.names ?? nodes?.nameOf) {
    throw new SettingsError(
      `The nodes of the target ${name} have names of their own, so leave out --regions.`,
    );
  }
  const placed = placesWith(regions, concurrency);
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
export function serves(
  { name, operations }: Pick<Target, 'name' | 'operations'>,
  workload: Pick<Workload, 'operations' | 'onlyTarget'>,
): boolean {
  if (workload.onlyTarget !== undefined && workload.onlyTarget !== name) return false;
  return workload.operations.every((f) => f === INSPECT || operations.includes(f));
}

/** @throws SettingsError if the target's clients lack operations of the workload, with those that fit */
export function requireService(target: Target, workload: Workload, { targets, workloads }: Catalog): void {
  if (serves(target, workload)) return;
  const strange = workload.operations.filter((f) => f !== INSPECT && !target.operations.includes(f));
  const served = workloads.filter((workload) => serves(target, workload)).map(({ name }) => name);
  const able = targets.filter((target) => serves(target, workload)).map(({ name }) => name);
  const why =
    strange.length > 0
      ? `its clients do not know ${strange.join(', ')}`
      : 'its clients mean something else by the same operations';
  throw new SettingsError(
    `The target ${target.name} cannot serve the workload ${workload.name}: ${why}. Workloads that it serves: ${served.join(', ')}. Targets that serve ${workload.name}: ${able.join(', ')}.`,
  );
}
