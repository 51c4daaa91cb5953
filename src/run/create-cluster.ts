import { dirname, resolve } from 'node:path';
import type { Cluster, ClusterKind } from '../api/cluster.js';
import { isExisting } from '../api/existing.js';
import type { Plan } from '../api/plan.js';
import { isServer } from '../api/server.js';
import type { Target } from '../api/target.js';
import { atDistance } from '../cluster/at-distance.js';
import type { Carried } from '../cluster/maelstrom/message-network.js';
import { type Revealed, Simulation } from '../cluster/simulation/simulation.js';
import type { Source } from './catalog.js';
import { ModuleError } from './load-catalog.js';

/** The run for which a cluster is made. */
export interface ClusterRequest {
  readonly kind: ClusterKind;
  readonly plan: Plan;
  readonly target: Target;
  /** Module of the target; undefined if it comes with splitbrain. */
  readonly source: Source | undefined;
  /** Folder of the run, for the data of nodes on this machine. */
  readonly dir: string;
  /** True if disks with faults are needed; see `needsFaultyDisks`. */
  readonly hasFaultyDisks: boolean;
  /** Called for each line that a node logs, unless the cluster writes the logs itself. */
  readonly onLog: (node: string, atMs: number, text: string) => void;
  /** Called for each revelation of a simulated replica. */
  readonly onGroundTruth: (revealed: Revealed) => void;
  /** Called for each message and its fate, if the cluster carries messages in real time. */
  readonly onMessage: (carried: Carried) => void;
  /** Called with notes about long steps before the nodes are ready, such as building an image for the first time. */
  readonly onNote: (text: string) => void;
}

/** Creates a cluster without starting it. Modules that only one kind needs are loaded only for that kind. */
export async function createCluster(request: ClusterRequest): Promise<Cluster> {
  const cluster = await clusterOf(request);
  const { regions } = request.plan;
  return regions && request.kind !== 'simulation' ? atDistance(cluster, regions) : cluster;
}

async function clusterOf({
  kind,
  plan,
  target,
  source,
  dir,
  hasFaultyDisks,
  onLog,
  onGroundTruth,
  onMessage,
  onNote,
}: ClusterRequest): Promise<Cluster> {
  if (kind === 'simulation') return new Simulation(plan, target.start, { onLog, onGroundTruth });
  if (target.nodes?.form === 'maelstrom') {
    const { maelstromCluster } = await import('./maelstrom-nodes.js');
    return maelstromCluster(plan, dir, onMessage);
  }
  const inContainers = { memoryMb: plan.containerMemoryMb, hasFaultyDisks, note: onNote };
  if (isServer(target.nodes) || isExisting(target.nodes)) {
    const { client } = target;
    if (!client) throw new ModuleError(`The target ${target.name} has nodes, but no client.`);
    const { nodes, options, bugs, keys } = plan;
    const cwd = source ? dirname(source.file) : process.cwd();
    const common = { client, nodes, options, keys, dir: resolve(dir), cwd };
    if (isExisting(target.nodes)) {
      const { createExistingCluster } = await import('../cluster/existing/existing-cluster.js');
      return createExistingCluster({ ...common, definition: target.nodes.definition });
    }
    const servers = { ...common, definition: target.nodes.definition, bugs };
    if (kind === 'docker') {
      const { createServerContainers } = await import('../cluster/servers/server-containers.js');
      return createServerContainers({
        ...servers,
        ...inContainers,
        image: plan.image,
        version: plan.targetVersion,
      });
    }
    const { createServerCluster } = await import('../cluster/servers/server-cluster.js');
    return createServerCluster(servers);
  }
  const { replicaModule } = await import('./replica-module.js');
  const { module, remove } = await replicaModule(target, source);
  const replicas = {
    target: { name: target.name, module },
    nodes: plan.nodes,
    options: { ...plan.options, bugs: plan.bugs },
    dir,
  };
  const cluster = await (kind === 'processes'
    ? import('../cluster/processes/processes-cluster.js').then(({ createProcessesCluster }) =>
        createProcessesCluster(replicas),
      )
    : import('../cluster/docker/docker-cluster.js').then(({ createDockerCluster }) =>
        createDockerCluster({ ...replicas, ...inContainers }),
      ));
  return {
    ...cluster,
    async stop() {
      try {
        await cluster.stop();
      } finally {
        await remove();
      }
    },
  };
}
