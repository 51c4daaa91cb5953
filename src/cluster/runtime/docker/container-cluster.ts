// A cluster with one Docker container per node, on a private bridge network. An agent in each container (./agent) runs the
// server and injects faults with nftables, NFQUEUE, FUSE and a preloaded clock library.
//
// Invariants:
// - Containers live as long as the cluster. Killing a node kills only its server, so addresses and packet filters persist.
// - Everything is labeled with its run and its owner, so that it can be removed even after the controller has died.
// - No request to the engine can hang forever.
//
// Reading order: this file, container-settings.ts, node-container.ts, agent-channel.ts, then link-faults.ts and
// node-disk.ts. docker-cluster.ts runs replicas on top of this, and ../servers runs servers. engine.ts, engine-watch.ts,
// images.ts, resources.ts and code-archive.ts deal with Docker itself.

import { randomBytes } from 'node:crypto';
import { CLIENTS, type Cluster, DEFAULT_MEMORY_MB, type FaultPort, type Link } from '../../../api/cluster.js';
import { anySignal } from '../../../base/timeout.js';
import { type ClusterWithoutClients, Supervisor } from '../../real/supervisor.js';
import type { Drops } from './agent/protocol.js';
import type { ContainerProgram } from './container-settings.js';
import { type Engine, openEngine } from './engine.js';
import { type LinkState, LinkTable } from './link-faults.js';
import { NodeContainer } from './node-container.js';
import { createRunNetwork, type Reach, removeRun, sweep } from './resources.js';

/** Options for any cluster of containers. */
export interface ContainerClusterOptions {
  readonly nodes: readonly string[];
  /** The run's directory. Logs are streamed there during the run. */
  readonly dir: string;
  /** The memory limit of each container. */
  readonly memoryMb?: number | undefined;
  /** Enables all disk faults, for which containers get SYS_ADMIN and /dev/fuse. */
  readonly hasFaultyDisks?: boolean;
  /** Receives notices about slow steps, such as building an image. */
  readonly note?: (text: string) => void;
  /** How clients reach the nodes. Default: at the containers' addresses, if this machine can reach them. */
  readonly reach?: Reach;
}

/** A cluster whose containers and network carry its `runId` in the label `splitbrain.run`. */
export interface DockerCluster extends Cluster {
  readonly runId: string;
}

interface ContainerCluster {
  readonly cluster: ClusterWithoutClients;
  readonly supervisor: Supervisor<NodeContainer>;
  readonly runId: string;
}

/** Like `Promise.all`, but waits for all promises before rejecting, so that cleanup does not race with creation. */
async function whenAllSettled<T extends readonly unknown[] | []>(
  promises: T,
): Promise<{ -readonly [Index in keyof T]: Awaited<T[Index]> }> {
  await Promise.allSettled(promises);
  return Promise.all(promises);
}

function createFaultPort(supervisor: Supervisor<NodeContainer>, nodes: readonly string[]): FaultPort {
  const table = new LinkTable();
  const hostOf = (node: string): string => supervisor.node(node).peerHost;

  function dropsOf({ id, ports }: NodeContainer): Drops {
    const { blocked, lossy, dropsRequests: requests, dropsResponses: responses } = table.filterOf(id);
    return {
      sources: blocked.map(hostOf),
      lossy: lossy.map(([from, fraction]) => [hostOf(from), fraction]),
      ...((requests || responses) && { clients: { ports, peers: nodes.map(hostOf), requests, responses } }),
    };
  }

  async function updateDrops(links: readonly Link[], change: LinkState): Promise<void> {
    for (const end of links.flat()) if (end !== CLIENTS) supervisor.node(end);
    await supervisor.each(table.update(links, change), (node) => node.agent.call('setDrops', dropsOf(node)));
  }

  async function updateDelays(links: readonly Link[], change: LinkState): Promise<void> {
    for (const end of links.flat()) supervisor.node(end);
    await supervisor.each(table.update(links, change), ({ id, agent }) => {
      const delays = table.filterOf(id).delayed.map(([from, latency]) => [hostOf(from), latency] as const);
      return agent.call('setDelays', delays);
    });
  }

  return {
    ...supervisor.faults,
    partition: (links) => updateDrops(links, { isPartitioned: true }),
    heal: (links) => updateDrops(links, { isPartitioned: false }),
    async impair(links, { loss, corruption, ...latency }) {
      if (corruption !== undefined) throw new Error('Packets between containers cannot be corrupted.');
      if (loss !== undefined) await updateDrops(links, { loss });
      if (Object.keys(latency).length > 0) await updateDelays(links, latency);
    },
    addLatency: (link, distanceMs) => updateDelays([link], { distanceMs }),
    setClock: (id, setting) => supervisor.each([id], ({ agent }) => agent.call('setClock', setting)),
    losePower: (ids) => supervisor.each(ids, (node) => node.kill().then(() => node.disk.losePower())),
    failDisk: (ids, failure) => supervisor.each(ids, ({ disk }) => disk.fail(failure)),
    healDisk: (ids) => supervisor.each(ids, (node) => node.healDisk()),
    slowDisk: (ids, syncMs) => supervisor.each(ids, ({ disk }) => disk.slow(syncMs)),
    disks: {
      wipe: (ids) => supervisor.each(ids, ({ disk }) => disk.apply('wipeDisk')),
      copy: (ids) => supervisor.each(ids, ({ disk }) => disk.apply('backUpDisk')),
      restore: (ids) => supervisor.each(ids, ({ disk }) => disk.apply('restoreDisk')),
    },
  };
}

/** Creates a cluster of containers that run a program. Only images remain after it has stopped. */
export function createContainerCluster(
  program: ContainerProgram,
  options: ContainerClusterOptions,
): ContainerCluster {
  const { nodes, dir, memoryMb = DEFAULT_MEMORY_MB, hasFaultyDisks = false, note, reach } = options;
  const runId = randomBytes(4).toString('hex');
  const supervisor = new Supervisor<NodeContainer>(nodes, dir);
  const containers = (): NodeContainer[] => [...supervisor.nodes.values()];
  let engine: Engine | undefined;
  let starting: Promise<void> | undefined;
  let stopping: Promise<void> | undefined;

  async function createContainers(signal: AbortSignal): Promise<void> {
    engine = await openEngine();
    signal.throwIfAborted();
    const [contents, network] = await whenAllSettled([
      program.prepare(engine, { signal, note }),
      createRunNetwork(engine, runId, reach),
      sweep(engine).catch((error: Error) =>
        note?.(`Cannot remove the leftovers of earlier runs: ${error.message}`),
      ),
    ]);
    signal.throwIfAborted();
    for (const [index, id] of nodes.entries()) {
      const container = new NodeContainer({
        ...{ engine, runId, id, network, program, contents, memoryMb, hasFaultyDisk: hasFaultyDisks },
        ports: program.portsOf(index),
        log: supervisor.log(id),
        onCrash: (reason) => supervisor.reportCrash(id, reason),
        onOutOfMemory: (error) => supervisor.stopped.aborted || supervisor.time.fail(error),
      });
      supervisor.nodes.set(id, container);
    }
    await whenAllSettled(containers().map((container) => container.create(signal)));
  }

  async function remove(): Promise<void> {
    try {
      if (engine) await removeRun(engine, runId);
    } finally {
      for (const container of containers()) container.close();
    }
  }

  async function start(signal: AbortSignal): Promise<void> {
    signal.throwIfAborted();
    try {
      await createContainers(signal);
      await whenAllSettled(containers().map((container) => container.start(signal)));
      signal.throwIfAborted();
    } catch (error) {
      // The original error matters more than one during cleanup, which `stop` retries.
      await remove().catch(() => {});
      signal.throwIfAborted();
      throw error;
    }
  }

  async function stop(): Promise<void> {
    try {
      await supervisor.stop(() => Promise.allSettled([starting]).then(remove));
    } catch (error) {
      // Allow another attempt.
      stopping = undefined;
      throw error;
    }
  }

  const cluster: ClusterWithoutClients = {
    ...supervisor.cluster,
    kind: 'docker',
    faults: createFaultPort(supervisor, nodes),
    start: (signal) => (starting = start(anySignal(signal, supervisor.stopped))),
    stop: () => (stopping ??= stop()),
    async run(main, runOptions) {
      // A power loss must not roll back the servers' initialization.
      await Promise.all(containers().map(({ disk }) => disk.flush()));
      return supervisor.cluster.run(main, runOptions);
    },
  };
  return { cluster, supervisor, runId };
}
