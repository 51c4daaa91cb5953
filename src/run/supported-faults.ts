import {
  type Capability,
  type ClusterKind,
  unsupportedByCluster,
  type UnsupportedCapabilities,
} from '../api/cluster.js';
import type { Fault } from '../api/fault.js';
import type { Plan } from '../api/plan.js';
import { isServer } from '../api/server.js';
import type { Target } from '../api/target.js';
import type { Catalog } from './catalog.js';
import { type RunSettings, SettingsError } from './settings.js';

/** Returns the clusters that can run a target. The first is the default. */
export function clustersFor({
  nodes,
}: Pick<Target, 'nodes'>): readonly [ClusterKind, ...(readonly ClusterKind[])] {
  return nodes?.clusters ?? ['simulation', 'processes', 'docker'];
}

/**
 * Returns true if a cluster must give a target's nodes disks with faults to do what a fault needs. In containers that takes more
 * rights, so such faults must be named.
 */
export function needsFaultyDisks(
  { needs }: Pick<Fault, 'needs'>,
  cluster: ClusterKind,
  { nodes }: Pick<Target, 'nodes'>,
): boolean {
  // Containers of replicas have disks of their own, which can be filled.
  const ofDisks: readonly Capability[] = nodes ? ['power', 'fsync', 'diskFull'] : ['power', 'fsync'];
  return cluster === 'docker' && needs.some((capability) => ofDisks.includes(capability));
}

/** Returns the abilities that a cluster lacks with a target's nodes, and the reasons. */
export function inabilitiesOf(
  { nodes }: Pick<Target, 'nodes'>,
  cluster: ClusterKind,
): UnsupportedCapabilities {
  if (!nodes) return unsupportedByCluster[cluster];
  return {
    diskImage: 'its nodes keep their data where they want, and not where splitbrain can change them',
    ...(nodes.unsupported?.(cluster) ?? unsupportedByCluster[cluster]),
  };
}

/** Returns the reason why a cluster cannot inject a fault; undefined if it can. */
function whyNot({ needs }: Pick<Fault, 'needs'>, unable: UnsupportedCapabilities): string | undefined {
  return needs.map((capability) => unable[capability]).find((why) => why !== undefined);
}

/** Returns the kinds of faults that a cluster can inject, without those that the target itself performs on order. */
export function supportedFaults(
  cluster: ClusterKind,
  catalog: Catalog,
  target: Pick<Target, 'nodes'> = {},
): string[] {
  const unable = inabilitiesOf(target, cluster);
  return catalog.faults
    .filter((fault) => whyNot(fault, unable) === undefined && fault.adminCommand === undefined)
    .map(({ kind }) => kind);
}

/**
 * Returns the default faults of a run: all that the cluster can inject, except those that must be named, as they may break a
 * promise, for example. Those of whole places come on top of them where there are places.
 */
export function defaultFaults(
  cluster: ClusterKind,
  catalog: Catalog,
  target: Pick<Target, 'nodes'> = {},
): string[] {
  return supportedFaults(cluster, catalog, target).filter((kind) => {
    const fault = catalog.fault(kind);
    const mustBeNamed = fault.mayBreak || fault.optIn || needsFaultyDisks(fault, cluster, target);
    return !mustBeNamed && !fault.needsRegions;
  });
}

/** Returns the default faults of a run with planted bugs, including those without which these bugs do not show. */
export function defaultFaultsWith(
  { cluster, target, bugs, regions }: Pick<RunSettings, 'cluster' | 'target' | 'bugs' | 'regions'>,
  catalog: Catalog,
): string[] {
  const known = catalog.targets.find(({ name }) => name === target);
  const usual = known?.defaults?.faults ?? defaultFaults(cluster, catalog, known);
  const needed = known?.bugs.flatMap(({ name, faults: kinds = [] }) => (bugs.includes(name) ? kinds : []));
  const ofPlaces = regions
    ? supportedFaults(cluster, catalog, known).filter((kind) => catalog.fault(kind).needsRegions)
    : [];
  return [...new Set([...usual, ...ofPlaces, ...(needed ?? [])])];
}

/** @throws SettingsError if some of these faults need places and there are none */
export function requirePlaces(kinds: readonly string[], regions: Plan['regions'], catalog: Catalog): void {
  const needy = kinds.find((kind) => catalog.fault(kind).needsRegions);
  if (needy === undefined || regions) return;
  throw new SettingsError(
    `The fault "${needy}" strikes whole places, and the nodes have none. Add --regions eu=3,us=2, for example.`,
  );
}

/**
 * Checks that the cluster and the target can do all faults.
 * @throws SettingsError with the reason and the possible faults
 */
export function requireFaults(
  kinds: readonly string[],
  cluster: ClusterKind,
  target: Pick<Target, 'name' | 'adminCommands' | 'nodes'>,
  catalog: Catalog,
): void {
  const { name, adminCommands: orders = [] } = target;
  for (const kind of kinds) {
    const fault = catalog.fault(kind);
    const { adminCommand: order } = fault;
    if (order !== undefined && !orders.includes(order)) {
      const able = catalog.targets
        .filter((other) => other.adminCommands?.includes(order))
        .map((other) => other.name);
      // Nobody can add to the servers that come with splitbrain.
      const isOwn = isServer(target.nodes) && catalog.sources.has(target);
      const how = isOwn
        ? ` Add "${order}" to its server({ … }): "What an operator does" in docs/servers.md shows how.`
        : '';
      throw new SettingsError(
        `The target ${name} cannot do the fault "${kind}".${how} These can: ${able.join(', ')}.`,
      );
    }
    const why = whyNot(fault, inabilitiesOf(target, cluster));
    if (why !== undefined) {
      const others = clustersFor(target).filter((other) => !whyNot(fault, inabilitiesOf(target, other)));
      const instead = others.length === 0 ? '' : ` Use --cluster ${others.join(' or ')} for it.`;
      throw new SettingsError(
        `The ${cluster} cluster cannot do the fault "${kind}": ${why}.${instead} It can do: ${supportedFaults(cluster, catalog, target).join(', ') || 'none'}.`,
      );
    }
  }
}
