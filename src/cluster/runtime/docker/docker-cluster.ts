// Runs replicas in containers, each in a replica server.

import type { Target } from '../../../api/target.js';
import { type Address, formatAddress } from '../../../base/address.js';
import { compiledFile, serverFile } from '../../../base/compiled-file.js';
import { awaitServer } from '../../real/probes.js';
import { withTcpClients } from '../../real/tcp-clients.js';
import { crashReason, serverExit } from '../../replica/exit-codes.js';
import { packAgent } from './code-archive.js';
import {
  type ContainerClusterOptions,
  createContainerCluster,
  type DockerCluster,
} from './container-cluster.js';
import { type ContainerProgram, DATA_DIR, ROOT_DIR } from './container-settings.js';
import { ensureReplicaImage } from './images.js';

const PORT = 7000;
/** A replica's disk is small, so that it can be filled quickly. */
const DISK_MB = 64;
/** How long a replica may take to load and recover on a busy machine. */
const START_TIMEOUT_MS = 60_000;

interface DockerClusterOptions extends ContainerClusterOptions {
  readonly target: Required<Pick<Target, 'name' | 'module'>>;
  /** The replicas' options, including `bugs`. */
  readonly options: Readonly<Record<string, unknown>>;
}

/** Creates a cluster of replicas with one container per node. */
export function createDockerCluster({
  target,
  options,
  ...clusterOptions
}: DockerClusterOptions): DockerCluster {
  const addressOf = (node: string): Address => {
    const [address] = supervisor.node(node).addresses;
    if (!address) throw new Error(`Node ${node} has no address yet.`);
    return address;
  };
  const peerAddressOf = (node: string): string =>
    formatAddress({ host: supervisor.node(node).peerHost, port: PORT });
  /** The paths of the compiled code in the containers. */
  let code = { server: '', module: '' };
  const program: ContainerProgram = {
    portsOf: () => [PORT],
    async prepare(engine, imageOptions) {
      const [server, module] = [serverFile(), compiledFile(target.module)];
      const { pathOf, ...contents } = await packAgent([server, module]);
      code = { server: pathOf(server), module: pathOf(module) };
      return { image: await ensureReplicaImage(engine, imageOptions), ...contents };
    },
    commandOf(id) {
      const nodes = Object.fromEntries(cluster.nodes.map((node) => [node, peerAddressOf(node)]));
      const config = {
        id,
        nodes,
        listen: `0.0.0.0:${PORT}`,
        options,
        module: code.module,
        dataDir: DATA_DIR,
      };
      return { argv: ['node', code.server, `${ROOT_DIR}/config.json`], config };
    },
    untilReady: (id, pid, signal) => awaitServer(addressOf(id), { id, pid }, START_TIMEOUT_MS, signal),
    crashReasonOf: (exit) => (exit.code === serverExit.crash ? crashReason(exit.logTail) : undefined),
    diskMb: DISK_MB,
    isFullSystem: false,
  };
  const { cluster, supervisor, runId } = createContainerCluster(program, clusterOptions);
  return { ...withTcpClients(cluster, supervisor.time, addressOf), runId };
}
