import { randomBytes } from 'node:crypto';
import { CLIENTS, type Cluster, type FaultPort, type Link } from '../../api/cluster.js';
import { logFileOf } from '../log-file.js';
import { OPERATIONS_BEGIN, RealTime } from '../real-time.js';
import type { Drops } from './agent/protocol.js';
import type { Note } from './base-image.js';
import type { ContainedServers } from './contained-servers.js';
import type { DockerError } from './docker-error.js';
import { type Engine, openEngine } from './engine.js';
import { RUN_LABEL } from './labels.js';
import { type Delay, LinkFaults } from './link-faults.js';
import { DEFAULT_MEMORY_MB } from './memory-limit.js';
import { NodeContainer } from './node-container.js';
import { NodeLog } from './node-log.js';
import { removeLabelled } from './removal.js';
import { createRunNetwork, type Reach } from './run-network.js';
import { sweep } from './sweep.js';

/** Options that all clusters of containers have. */
export interface ContainerClusterOptions {
  readonly nodes: readonly string[];
  /** Folder of the run. Each node's log is written to `logs/<node>.log` while the run goes on. */
  readonly dir: string;
  /** Megabytes of memory that each container may use; by default `DEFAULT_MEMORY_MB`. */
  readonly memoryMb?: number | undefined;
  /**
   * True if the nodes' disks can fail, be slow, and lose what was not synced. Their containers may then mount file systems
   * (SYS_ADMIN, /dev/fuse). Default: false.
   */
  readonly hasFaultyDisks?: boolean;
  /** Called with notes about steps that take long, such as the first build of the image. */
  readonly note?: Note;
  /**
   * Way in which clients reach the nodes; by default at the containers' own addresses if this machine can reach them.
   */
  readonly reach?: Reach;
}

/** A cluster without its clients. */
export interface ContainerCluster {
  readonly cluster: Omit<Cluster, 'request' | 'roundTripMs'> & { readonly runId: string };
  readonly time: RealTime;
  /** Returns the container of a node. Throws an Error if it has not been created. */
  readonly containerOf: (node: string) => NodeContainer;
}

/**
 * Creates a cluster with a Docker container for each node, on a network of its own. Servers and the network stack are
 * real, and all faults of containers are available. Only the image remains after the run.
 */
export function createContainerCluster(
  servers: ContainedServers,
  { nodes, dir, memoryMb = DEFAULT_MEMORY_MB, hasFaultyDisks = false, note, reach }: ContainerClusterOptions,
): ContainerCluster {
  const runId = randomBytes(4).toString('hex');
  const time = new RealTime();
  const containers = new Map<string, NodeContainer>();
  const logs: NodeLog[] = [];
  const links = new LinkFaults();
  const stopped = new AbortController();
  let engine: Engine | undefined;
  let starting: Promise<void> | undefined;
  let stopping: Promise<void> | undefined;
  const crashListeners: ((node: string, why: string) => void)[] = [];
  /** Faults that are being injected or healed. */
  const pending = new Set<Promise<unknown>>();

  const containerOf = (node: string): NodeContainer => {
    const container = containers.get(node);
    if (container) return container;
    throw nodes.includes(node)
      ? new Error(`Node ${node} has never been started.`)
      : new Error(`There is no node ${node}. Nodes: ${nodes.join(', ')}.`);
  };

  const each = async (
    ids: readonly string[],
    action: (container: NodeContainer) => Promise<void>,
  ): Promise<void> => {
    if (stopped.signal.aborted) return;
    const all = Promise.all(ids.map(containerOf).map(action));
    pending.add(all);
    try {
      await all;
    } catch (error) {
      // An error of a fault that was still under way when the containers were removed does not matter.
      if (!stopped.signal.aborted) throw error;
    } finally {
      pending.delete(all);
    }
  };

  /** Ends the run with this error, because the history after it would say nothing about the target. */
  const onOutOfMemory = (error: DockerError): void => {
    if (!stopped.signal.aborted) time.fail(error);
  };

  async function makeContainers(signal: AbortSignal): Promise<void> {
    engine = await openEngine();
    signal.throwIfAborted();
    const [contents, network] = await allSettled([
      servers.prepare(engine, { signal, ...(note && { note }) }),
      createRunNetwork(engine, runId, reach),
      sweep(engine).catch((error: Error) => note?.(`Leftovers of earlier runs stay: ${error.message}`)),
    ]);
    signal.throwIfAborted();
    for (const [index, id] of nodes.entries()) {
      const log = new NodeLog(logFileOf(dir, id), () => time.now() / 1e6);
      logs.push(log);
      const onCrash = (why: string): void => {
        if (!stopped.signal.aborted) for (const listener of crashListeners) listener(id, why);
      };
      containers.set(
        id,
        new NodeContainer({
          ...{ engine, runId, id, network, servers, contents, ports: servers.portsOf(index) },
          ...{ log, memoryMb, onCrash, onOutOfMemory, hasFaultyDisk: hasFaultyDisks },
        }),
      );
    }
    await allSettled([...containers.values()].map((container) => container.create(signal)));
  }

  const remove = async (): Promise<void> => {
    try {
      if (engine) await removeLabelled(engine, `${RUN_LABEL}=${runId}`);
    } finally {
      for (const container of containers.values()) container.close();
    }
  };

  async function start(outer?: AbortSignal): Promise<void> {
    const signal = outer ? AbortSignal.any([outer, stopped.signal]) : stopped.signal;
    signal.throwIfAborted();
    try {
      await makeContainers(signal);
      await allSettled([...containers.values()].map((container) => container.start(signal)));
      signal.throwIfAborted();
    } catch (error) {
      // The reason of the failed start matters more than an error here, and `stop` tries again.
      await remove().catch(() => {});
      signal.throwIfAborted();
      throw error;
    }
  }

  async function stop(): Promise<void> {
    stopped.abort(new Error('The cluster was stopped while it started.'));
    time.close();
    // A failed start removes its containers before it rejects.
    await starting?.catch(() => {});
    await remove();
    await Promise.allSettled(pending);
  }

  const hostOf = (node: string): string => containerOf(node).peerHost;

  /** Returns the packets that a node has to drop now. */
  const dropsOf = (node: string): Drops => {
    const { unheard, missed, unheardClients, unheardByClients } = links.at(node);
    return {
      sources: unheard.map(hostOf),
      lossy: missed.map(([from, share]) => [hostOf(from), share]),
      ...((unheardClients || unheardByClients) && {
        clients: {
          ports: containerOf(node).ports,
          peers: nodes.map(hostOf),
          requests: unheardClients,
          answers: unheardByClients,
        },
      }),
    };
  };

  /** Changes faults of existing links, then the packet filters of the nodes concerned. */
  const change = async (which: readonly Link[], how: () => readonly string[]): Promise<void> => {
    for (const end of which.flat()) if (end !== CLIENTS) containerOf(end);
    await each(how(), (container) => container.drop(dropsOf(container.id)));
  };

  /** Changes the time that messages take on existing links between nodes. */
  const delay = async (which: readonly Link[], how: Delay): Promise<void> => {
    for (const end of which.flat()) containerOf(end);
    await each(links.delay(which, how), (container) =>
      container.delay(links.at(container.id).late.map(([from, latency]) => [hostOf(from), latency])),
    );
  };

  const faults: FaultPort = {
    nodes,
    partition: (which) => change(which, () => links.cut(which)),
    heal: (which) => change(which, () => links.heal(which)),
    impair: async (which, { loss, corruption, ...latency }) => {
      if (corruption !== undefined) throw new Error('Packets between containers cannot be damaged.');
      if (loss !== undefined) await change(which, () => links.lose(which, loss));
      if (Object.keys(latency).length > 0) await delay(which, latency);
    },
    addLatency: (link, distanceMs) => delay([link], { distanceMs }),
    setClock: (node, setting) => each([node], (container) => container.setClock(setting)),
    kill: (ids) => each(ids, (container) => container.kill()),
    shutDown: (ids) => each(ids, (container) => container.shutDown()),
    losePower: (ids) => each(ids, (container) => container.losePower()),
    restart: (ids) => each(ids, (container) => container.start()),
    pause: (ids) => each(ids, (container) => container.pause()),
    resume: (ids) => each(ids, (container) => container.resume()),
    failDisk: (ids, how) => each(ids, (container) => container.disk.fail(how)),
    healDisk: (ids) => each(ids, (container) => container.healDisk()),
    slowDisk: (ids, syncMs) => each(ids, (container) => container.disk.slow(syncMs)),
    disks: {
      wipe: (ids) => each(ids, (container) => container.disk.change('wipe')),
      copy: (ids) => each(ids, (container) => container.disk.change('copy')),
      restore: (ids) => each(ids, (container) => container.disk.change('put-back')),
    },
    after: (delayMs, action) => time.after(delayMs, action),
  };

  const cluster: ContainerCluster['cluster'] = {
    kind: 'docker',
    runId,
    nodes,
    faults,
    start: (signal) => {
      starting = start(signal);
      return starting;
    },
    now: () => time.now(),
    after: (delayMs, action) => time.after(delayMs, action),
    onCrash: (listener) => {
      crashListeners.push(listener);
    },
    run: async (main, runOptions) => {
      await Promise.all([...containers.values()].map((container) => container.disk.settle()));
      for (const log of logs) log.note(OPERATIONS_BEGIN);
      return time.run(main, runOptions);
    },
    stop: () => {
      stopping ??= stop().catch((error: Error) => {
        stopping = undefined;
        throw error;
      });
      return stopping;
    },
  };
  return { cluster, time, containerOf };
}

/**
 * Resolves like Promise.all, but rejects only after all promises have settled: nothing may still be in creation when
 * the caller removes it.
 */
async function allSettled<T extends readonly unknown[] | []>(
  promises: T,
): Promise<{ -readonly [At in keyof T]: Awaited<T[At]> }> {
  await Promise.allSettled(promises);
  return Promise.all(promises);
}
