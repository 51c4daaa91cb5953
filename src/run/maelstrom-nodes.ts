import type { Cluster } from '../api/cluster.js';
import type { NetworkPlan, Plan } from '../api/plan.js';
import { findProgram } from '../cluster/maelstrom/find-program.js';
import { createMaelstromCluster } from '../cluster/maelstrom/maelstrom-cluster.js';
import type { Carried } from '../cluster/maelstrom/message-network.js';
import { topologyOf } from '../cluster/maelstrom/topologies.js';

/** The target options that configure a Maelstrom cluster. */
interface MaelstromOptions extends Pick<NetworkPlan, 'loss' | 'duplication'> {
  readonly bin: string;
  readonly topology: Parameters<typeof topologyOf>[0];
  readonly latency: number | null;
}

/** Workload whose nodes receive a list of their neighbours. */
const WITH_TOPOLOGY = 'broadcast';

/** Creates the cluster of a plan whose nodes speak Maelstrom's protocol. */
export function maelstromCluster(plan: Plan, dir: string, onCarried: (carried: Carried) => void): Cluster {
  const options = plan.options as unknown as MaelstromOptions;
  const { bin, topology } = options;
  return createMaelstromCluster({
    program: findProgram(bin),
    nodes: plan.nodes,
    seed: plan.seed,
    network: networkOf(plan.network, options),
    ...(plan.workload === WITH_TOPOLOGY && { topology: topologyOf(topology, plan.nodes) }),
    dir,
    onCarried,
  });
}

/** Returns the plan's network without loss and duplication, because Maelstrom's has neither by default. */
function networkOf(network: NetworkPlan, { latency, loss, duplication }: MaelstromOptions): NetworkPlan {
  const fixed = latency === null ? {} : { minLatencyMs: latency, meanLatencyMs: 0 };
  return { ...network, ...fixed, loss, duplication };
}
