import { join } from 'node:path';
import type { OpenClient } from '../../api/client-functions.js';
import type { Cluster } from '../../api/cluster.js';
import type { ServerContext, ServerDefinition } from '../../api/server.js';
import type { Value } from '../../history/event.js';
import { createLocalCluster, DATA } from '../processes/local-cluster.js';
import { installOnce } from './install.js';
import type { Joins } from './kept-nodes.js';
import { addressOf, placeOf } from './node-address.js';
import { ServerProcess } from './server-process.js';
import { withClients } from './with-clients.js';

/** Options of a cluster of servers in any language. */
export interface ServerClusterOptions {
  readonly definition: ServerDefinition;
  readonly client: OpenClient;
  readonly nodes: readonly string[];
  readonly options: Readonly<Record<string, Value>>;
  readonly bugs: readonly string[];
  /** Names of all keys that the run's operations are about. Default: none. */
  readonly keys?: readonly string[];
  /** Folder of the run; see `LocalClusterOptions`. */
  readonly dir: string;
  /** Working directory of the commands if the definition has none. */
  readonly cwd: string;
}

/**
 * Creates a cluster of servers in any language, as local processes. Clients call them through the target's own
 * functions.
 */
export function createServerCluster(request: ServerClusterOptions): Cluster {
  const { definition, client, nodes, options, bugs, keys = [], dir } = request;
  const cwd = definition.cwd ?? request.cwd;
  const servers = new Map<string, ServerProcess>();
  const regions = new Map<string, () => ServerContext>();
  const joins: Joins = new Map();
  const { cluster, time, addresses } = createLocalCluster({
    nodes,
    ports: definition.ports ?? ['main'],
    dir,
    makeNode(place) {
      const all = [...place.addresses].map(([id, its]) => addressOf(id, its));
      const more = { dir: join(place.dir, DATA), options, bugs, keys };
      const tell = (): ServerContext => placeOf(place.id, all, { ...more, joins: joins.get(place.id) });
      const server = new ServerProcess(place, tell, definition, cwd);
      servers.set(place.id, server);
      regions.set(place.id, tell);
      return server;
    },
    isPortTaken: (error) => /EADDRINUSE|address already in use/i.test((error as Error).message),
  });
  const start = async (signal?: AbortSignal): Promise<void> => {
    await installOnce(definition, cwd);
    await cluster.start(signal);
  };
  const goneSince = (node: string): number | undefined => servers.get(node)?.goneSince;
  return withClients({
    ...{ cluster: { ...cluster, start }, time, addresses, goneSince, dir, client, options },
    joining: { definition, nodes, joins, placeOf: (node) => (regions.get(node) as () => ServerContext)() },
  });
}
