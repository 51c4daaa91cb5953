// A cluster of local processes. The programs and the network stack are real. Every connection passes through a proxy
// (../relay), which injects network faults without root privileges. Clock and disk faults are not possible, because the
// processes share this machine's clock and disk.
//
// This file implements the cluster for any program, and local-node.ts the life cycle of one node. The program is either
// the replica server (processes-cluster.ts) or a user's server (../servers).

import { existsSync } from 'node:fs';
import { cp, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { CLIENTS, type FaultPort } from '../../../api/cluster.js';
import { Relays } from '../../network/proxy/relays.js';
import { NodeStartError } from '../../real/errors.js';
import { dataDirOf } from '../../real/node-log.js';
import { Reaper } from '../../real/process-group.js';
import type { Addresses } from '../../real/server-clients.js';
import { type ClusterWithoutClients, Supervisor } from '../../real/supervisor.js';
import { LocalNode, type LocalProgram } from './local-node.js';

/** The subdirectory of a node's directory that contains its data. */
export const DATA = 'data';
const BACKUP = 'backup';

/** Another process may take a free port before a node binds it, so startup is retried. */
const START_ATTEMPTS = 3;

/** Where a local node runs. */
export interface NodeEnvironment {
  readonly id: string;
  /** The addresses at which this node reaches each node, in cluster order. Its own are those to listen on. */
  readonly addresses: ReadonlyMap<string, Addresses>;
  /** The node's directory, which is removed when the cluster stops. */
  readonly dir: string;
  readonly supervisor: Supervisor<LocalNode>;
}

interface LocalClusterOptions {
  readonly nodes: readonly string[];
  /** The names of each node's ports. */
  readonly ports: readonly string[];
  /** The run's directory. */
  readonly dir: string;
  readonly programOf: (environment: NodeEnvironment) => LocalProgram;
}

interface LocalCluster {
  readonly cluster: ClusterWithoutClients;
  readonly supervisor: Supervisor<LocalNode>;
  /** Returns the addresses at which clients reach a node. */
  readonly addresses: (node: string) => Addresses;
}

/** Creates a cluster of local processes that communicate over loopback. */
export function createLocalCluster({ nodes, ports, dir, programOf }: LocalClusterOptions): LocalCluster {
  const supervisor = new Supervisor<LocalNode>(nodes, dir);
  const reaper = new Reaper();
  let relays: Relays | undefined;
  let stopping: Promise<void> | undefined;

  const network = (): Relays => {
    if (!relays) throw new Error('The cluster has not been started.');
    return relays;
  };

  async function createNodes(): Promise<void> {
    relays = await Relays.start({ nodes, ports }, (error) => supervisor.time.fail(error));
    for (const id of nodes) {
      const addresses = new Map(nodes.map((peer) => [peer, network().addresses(id, peer)]));
      const program = programOf({ id, addresses, dir: dataDirOf(dir, id), supervisor });
      supervisor.nodes.set(id, new LocalNode({ id, program, log: supervisor.log(id), reaper, relays }));
    }
  }

  async function killNodes(): Promise<void> {
    await Promise.all([...supervisor.nodes.values()].map((node) => node.kill()));
    await relays?.stop();
  }

  const removeData = (): Promise<void> => rm(join(dir, 'nodes'), { recursive: true, force: true });

  async function start(signal?: AbortSignal): Promise<void> {
    for (let attempt = 1; ; attempt++) {
      signal?.throwIfAborted();
      let starts: Promise<void>[] = [];
      try {
        await createNodes();
        supervisor.stopped.throwIfAborted();
        starts = [...supervisor.nodes.values()].map((node) => node.start(signal));
        await Promise.all(starts);
        supervisor.stopped.throwIfAborted();
        return;
      } catch (error) {
        await killNodes();
        await Promise.allSettled(starts);
        await removeData();
        const isPortTaken =
          error instanceof NodeStartError
            ? error.isPortTaken
            : (error as NodeJS.ErrnoException).code === 'EADDRINUSE';
        if (!isPortTaken || attempt === START_ATTEMPTS) throw error;
      }
    }
  }

  /** Replaces a subdirectory of each node with a copy of another one, or with nothing. */
  const replace = (ids: readonly string[], target: string, source?: string): Promise<void> =>
    supervisor.each(ids, async ({ id }) => {
      const pathOf = (name: string): string => join(dataDirOf(dir, id), name);
      await rm(pathOf(target), { recursive: true, force: true });
      if (source && existsSync(pathOf(source))) await cp(pathOf(source), pathOf(target), { recursive: true });
    });

  const faults: FaultPort = {
    ...supervisor.faults,
    partition: async (links) => network().call('partition', links),
    heal: async (links) => network().call('heal', links),
    impair: async (links, impairment) => network().call('impair', links, impairment),
    addLatency: async (link, distanceMs) => network().call('impair', [link], { distanceMs }),
    disks: {
      wipe: (ids) => replace(ids, DATA),
      copy: (ids) => replace(ids, BACKUP, DATA),
      restore: (ids) => replace(ids, DATA, BACKUP),
    },
  };
  const stop = (): Promise<void> => (stopping ??= supervisor.stop(killNodes).then(removeData));
  return {
    cluster: { ...supervisor.cluster, kind: 'processes', faults, start, stop },
    supervisor,
    addresses: (node) => network().addresses(CLIENTS, node),
  };
}
