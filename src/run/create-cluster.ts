import { mkdtemp, rm } from 'node:fs/promises';
import { createRequire } from 'node:module';
import { tmpdir } from 'node:os';
import { dirname, join, resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import type { Cluster, ClusterKind } from '../api/cluster.js';
import { isExisting } from '../api/existing.js';
import type { NetworkPlan, Plan } from '../api/plan.js';
import { isServer } from '../api/server.js';
import type { Target } from '../api/target.js';
import { compiledFile, dist } from '../base/compiled-file.js';
import { atDistance } from '../cluster/at-distance.js';
import type { MaelstromOptions } from '../cluster/maelstrom/definition.js';
import { findProgram } from '../cluster/maelstrom/find-program.js';
import { createMaelstromCluster } from '../cluster/maelstrom/maelstrom-cluster.js';
import type { Carried } from '../cluster/maelstrom/message-network.js';
import { topologyOf } from '../cluster/maelstrom/topologies.js';
import { type Revealed, Simulation } from '../cluster/simulation/simulation.js';
import { ModuleError, type Source } from './catalog.js';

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

/** The module that runs on real clusters. It exports `start`. */
export interface ReplicaModule {
  readonly module: URL;
  /** Removes the temporary files that were made for it. */
  readonly remove: () => Promise<void>;
}

/** Defines `require`, with which CommonJS packages load Node's modules. */
const REQUIRE = `import { createRequire as _createRequire } from 'node:module'; const require = _createRequire(import.meta.url);`;

/**
 * Returns the target's module for replicas if it names one. Otherwise bundles the module from which the target was loaded,
 * with all packages that it uses, into one file.
 * @throws ModuleError if the target was not loaded from a module, or that cannot be bundled
 */
export async function replicaModule(target: Target, source: Source | undefined): Promise<ReplicaModule> {
  if (target.module) return { module: target.module, remove: () => Promise.resolve() };
  if (!source) {
    throw new ModuleError(
      `Real clusters run the replicas of ${target.name} in processes of their own: let its "module" name the module that exports "start", or load the target from a file.`,
    );
  }
  const folder = await mkdtemp(join(tmpdir(), 'splitbrain-replica-'));
  const remove = (): Promise<void> => rm(folder, { recursive: true, force: true });
  const outfile = join(folder, 'replica.mjs');
  const own = (path: string): string => compiledFile(new URL(path, import.meta.url));
  const text = JSON.stringify;
  try {
    const { build } = await import('esbuild');
    await build({
      stdin: {
        contents: `import * as exported from ${text(source.file)};
import { definitionsIn } from ${text(own('./definitions.js'))};
export const { start } = definitionsIn(exported).targets.find(({ name }) => name === ${text(target.name)});`,
        resolveDir: dirname(source.file),
      },
      outfile,
      bundle: true,
      platform: 'node',
      format: 'esm',
      target: 'node20',
      banner: { js: REQUIRE },
      logLevel: 'silent',
      plugins: [
        {
          name: 'splitbrain',
          // The unbundled modules of this installation, which the user's project need not have installed.
          setup: (building) =>
            building.onResolve({ filter: /^splitbrain(\/|$)/ }, ({ path }) => ({
              path: createRequire(join(dist, 'package.json')).resolve(path),
            })),
        },
      ],
    });
  } catch (error) {
    await remove();
    throw new ModuleError(
      `${source.module} cannot be bundled for a real cluster: ${(error as Error).message}`,
    );
  }
  return { module: pathToFileURL(outfile), remove };
}
