import type { Cluster } from '../../api/cluster.js';
import type { Target } from '../../api/target.js';
import { formatAddress } from '../../base/address.js';
import { compiledFile, serverFile } from '../../base/compiled-file.js';
import { crashReason, serverExit } from '../replica/server-exit.js';
import { awaitServer } from '../tcp/await-server.js';
import { measureRoundTrip } from '../tcp/measure-round-trip.js';
import { TcpClients } from '../tcp/tcp-clients.js';
import { packAgent } from './agent-code.js';
import { type ContainerClusterOptions, createContainerCluster } from './container-cluster.js';
import { DATA_FOLDER, FOLDER } from './container-settings.js';
import { ensureReplicaImage } from './replica-image.js';

/** Port on which every replica listens in its container. */
const PORT = 7000;

/** Size of a replica's disk in megabytes. Filling it takes a moment. */
const DISK_MB = 64;

/** Maximum milliseconds for a replica to load its module and recover, on a busy machine. */
const READY_TIMEOUT_MS = 60_000;

/** Options of a cluster of replicas in containers. */
export interface DockerClusterOptions extends ContainerClusterOptions {
  readonly target: Required<Pick<Target, 'name' | 'module'>>;
  /** Options for the replicas, `bugs` included. */
  readonly options: Readonly<Record<string, unknown>>;
}

/** A cluster whose containers and network have its `runId` in the label `splitbrain.run`. */
export interface DockerCluster extends Cluster {
  readonly runId: string;
}

/** Creates a cluster of replicas, each in its own container. */
export function createDockerCluster({ target, options, ...given }: DockerClusterOptions): DockerCluster {
  const { nodes } = given;
  /** Paths of the compiled code in the containers. */
  let code = { server: '', module: '' };
  const { cluster, time, containerOf } = createContainerCluster(
    {
      portsOf: () => [PORT],
      async prepare(engine, ensure) {
        const [server, module] = [serverFile(), compiledFile(target.module)];
        const { pathOf, ...agent } = await packAgent([server, module]);
        code = { server: pathOf(server), module: pathOf(module) };
        return { image: await ensureReplicaImage(engine, ensure), ...agent };
      },
      programOf: (id) => ({
        words: ['node', code.server, `${FOLDER}/config.json`],
        config: {
          id,
          nodes: Object.fromEntries(
            nodes.map((node) => [node, formatAddress({ host: containerOf(node).peerHost, port: PORT })]),
          ),
          listen: formatAddress({ host: '0.0.0.0', port: PORT }),
          options,
          module: code.module,
          dataDir: DATA_FOLDER,
        },
      }),
      serves: ({ id, address }, started, signal) =>
        awaitServer(address, {
          accept: ({ pong, pid }) => pong === id && pid === started,
          timeoutMs: READY_TIMEOUT_MS,
          signal,
        }),
      crashOf: ({ code, log }) => (code === serverExit.crash ? crashReason(log) : undefined),
      diskMb: DISK_MB,
      isWholeMachine: false,
    },
    given,
  );
  const clients = new TcpClients((node) => containerOf(node).address);
  return {
    ...cluster,
    roundTripMs: () => measureRoundTrip(nodes.map((node) => containerOf(node).address)),
    request: (client, node, body, timeoutMs, done) =>
      clients.request(client, node, body, timeoutMs, time.guard(done)),
    stop() {
      clients.close();
      return cluster.stop();
    },
  };
}
