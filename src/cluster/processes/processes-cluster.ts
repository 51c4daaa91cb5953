import type { Cluster } from '../../api/cluster.js';
import type { Target } from '../../api/target.js';
import { type Address, formatAddress } from '../../base/address.js';
import { compiledFile, serverFile } from '../../base/compiled-file.js';
import type { Addresses } from '../relay/relay-network.js';
import { serverExit } from '../replica/server-exit.js';
import { measureRoundTrip } from '../tcp/measure-round-trip.js';
import { TcpClients } from '../tcp/tcp-clients.js';
import { createLocalCluster } from './local-cluster.js';
import { ReplicaProcess, ReplicaStartError } from './replica-process.js';

/** Options of a cluster of replicas in local processes. */
export interface ProcessesClusterOptions {
  readonly target: Required<Pick<Target, 'name' | 'module'>>;
  readonly nodes: readonly string[];
  /** Options for the replicas, `bugs` included. */
  readonly options: Readonly<Record<string, unknown>>;
  /** Folder of the run; see `LocalClusterOptions`. */
  readonly dir: string;
}

/** Name of a replica server's only port. */
const PORT = 'server';
const addressIn = (addresses: Addresses): Address => addresses[PORT] as Address;

/** Creates a cluster of replica servers as local processes. */
export function createProcessesCluster({ target, nodes, options, dir }: ProcessesClusterOptions): Cluster {
  const { cluster, time, addresses } = createLocalCluster({
    nodes,
    ports: [PORT],
    dir,
    makeNode(place) {
      const { id } = place;
      const module = compiledFile(target.module);
      const book = Object.fromEntries(
        [...place.addresses].map(([node, its]) => [node, formatAddress(addressIn(its))]),
      );
      return new ReplicaProcess({
        ...place,
        address: addressIn(place.addresses.get(id) as Addresses),
        config: { id, nodes: book, module, options },
        server: serverFile(),
      });
    },
    isPortTaken: (error) => error instanceof ReplicaStartError && error.exitCode === serverExit.addressInUse,
  });
  const clients = new TcpClients((node) => addressIn(addresses(node)));
  return {
    ...cluster,
    roundTripMs: () => measureRoundTrip(nodes.map((node) => addressIn(addresses(node)))),
    request: (client, node, body, timeoutMs, done) =>
      clients.request(client, node, body, timeoutMs, time.guard(done)),
    stop() {
      clients.close();
      return cluster.stop();
    },
  };
}
