// Runs replicas as local processes, each in a replica server.

import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Cluster } from '../../../api/cluster.js';
import type { Target } from '../../../api/target.js';
import { type Address, formatAddress } from '../../../base/address.js';
import { compiledFile, serverFile } from '../../../base/compiled-file.js';
import { MachineFailedError, NodeStartError } from '../../real/errors.js';
import { awaitServer } from '../../real/probes.js';
import type { Addresses } from '../../real/server-clients.js';
import { withTcpClients } from '../../real/tcp-clients.js';
import { crashReason, serverExit } from '../../replica/exit-codes.js';
import { createLocalCluster, DATA, type NodeEnvironment } from './local-cluster.js';
import type { LocalProgram } from './local-node.js';

interface ProcessesClusterOptions {
  readonly target: Required<Pick<Target, 'name' | 'module'>>;
  readonly nodes: readonly string[];
  /** The replicas' options, including `bugs`. */
  readonly options: Readonly<Record<string, unknown>>;
  /** The run's directory. */
  readonly dir: string;
}

/** The name of a replica server's only port. */
const PORT = 'server';
/** How long a replica may take to load and recover on a busy machine. */
const START_TIMEOUT_MS = 20_000;

const addressIn = (addresses: Addresses | undefined): Address => addresses?.[PORT] as Address;

function replicaProgram(
  { target, options }: ProcessesClusterOptions,
  environment: NodeEnvironment,
): LocalProgram {
  const { id, addresses, dir, supervisor } = environment;
  const log = supervisor.log(id);
  const nodes = Object.fromEntries(
    [...addresses].map(([node, ports]) => [node, formatAddress(addressIn(ports))]),
  );
  const config = { id, nodes, module: compiledFile(target.module), options, dataDir: DATA, supervised: true };
  const configFile = join(dir, 'config.json');
  const argv = [process.execPath, serverFile(), configFile];
  mkdirSync(dir, { recursive: true });
  writeFileSync(configFile, `${JSON.stringify(config, null, 2)}\n`);
  return {
    // A supervised server exits when its standard input closes.
    command: () => ({
      argv,
      stdio: ['pipe', log.descriptor, log.descriptor],
      env: { ...process.env, NODE_OPTIONS: '' },
    }),
    stopSignal: 'SIGTERM',
    startTimeoutMs: START_TIMEOUT_MS,
    async untilReady(pid, listening, signal) {
      await awaitServer(addressIn(addresses.get(id)), { id, pid }, START_TIMEOUT_MS, signal);
      await listening;
    },
    startError: (reason, { code }) =>
      code === serverExit.machine
        ? new MachineFailedError(id, log.tail())
        : new NodeStartError(
            `Node ${id} did not start: ${reason}.\n${log.tail()}`,
            code === serverExit.addressInUse,
          ),
    onExit({ code }) {
      if (code === serverExit.crash) supervisor.reportCrash(id, crashReason(log.tail()));
      if (code === serverExit.machine) supervisor.time.fail(new MachineFailedError(id, log.tail()));
    },
  };
}

/** Creates a cluster of replicas that run as local processes. */
export function createProcessesCluster(options: ProcessesClusterOptions): Cluster {
  const { cluster, supervisor, addresses } = createLocalCluster({
    nodes: options.nodes,
    ports: [PORT],
    dir: options.dir,
    programOf: (environment) => replicaProgram(options, environment),
  });
  return withTcpClients(cluster, supervisor.time, (node) => addressIn(addresses(node)));
}
