import {
  type Capability,
  type ClusterKind,
  unsupportedByCluster,
  type UnsupportedCapabilities,
} from '../api/cluster.js';
import type { Fault } from '../api/fault.js';
import type { Target } from '../api/target.js';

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
