import type { Inabilities } from './capabilities.js';
import type { ClusterKind } from './cluster.js';

/** Nodes that do not run a replica on `Host`: programs in any language, or machines of an existing cluster. */
export interface ForeignNodes {
  /** Form of the nodes, by which `src/run/create-cluster.ts` chooses the class of the cluster. */
  readonly form: string;
  /** Clusters that such nodes can run on; the first is the default. */
  readonly clusters: readonly [ClusterKind, ...ClusterKind[]];
  /** Reason why they cannot run on other clusters, as a sentence. */
  readonly whyNotElsewhere: string;
  /** Returns the name of the node at a position, from 0. By default `n1`, `n2`, … */
  readonly nameOf?: (at: number) => string;
  /** Names of all nodes, if their number is fixed. A run has all of them unless it asks for fewer. */
  readonly names?: readonly string[];
  /**
   * Checks that the nodes can be started on this machine. Throws an Error with the reason if not, and what to do about
   * it.
   */
  readonly requireStartable?: (options: Readonly<Record<string, unknown>>) => void;
  /** Requests of an operator that can be carried out at these nodes, such as `promote`. Default: none. */
  readonly orders?: readonly string[];
  /** Returns the abilities that a cluster lacks for such nodes, if they differ from those for replicas on `Host`. */
  readonly cannot?: (cluster: ClusterKind) => Inabilities;
}
