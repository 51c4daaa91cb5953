import { existsSync } from 'node:fs';
import { cp, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { CLIENTS, type Cluster, type FaultPort } from '../../api/cluster.js';
import { dataDirOf, logFileOf } from '../log-file.js';
import { OPERATIONS_BEGIN, RealTime } from '../real-time.js';
import type { Addresses } from '../relay/relay-network.js';
import { Relays } from '../relay/relays.js';
import { Reaper } from './guardian.js';

/** A node that runs as a local process. */
export interface LocalNode {
  /** Starts the process unless it runs. Resolves when it is ready, or was killed or paused before. */
  start(signal?: AbortSignal): Promise<void>;
  /** Ends the process with kill -9, even while it is paused. Resolves when it is gone. */
  kill(): Promise<void>;
  /** Tells the process to end, and kills it if it does not. Resolves when it is gone. */
  shutDown(): Promise<void>;
  pause(): void;
  /**
   * Continues the process. Resolves when other nodes can reach it, because it may have been paused while it started.
   */
  resume(): Promise<void>;
  /** Writes a line of the controller into the node's log. */
  note(what: string): void;
}

/** Addresses, files and callbacks that a cluster gives to a node. */
export interface Place {
  readonly id: string;
  /**
   * Addresses at which this node reaches each node, in the cluster's order. For itself these are the addresses at which
   * it must listen.
   */
  readonly addresses: ReadonlyMap<string, Addresses>;
  /** Folder of the node, which is removed when the cluster stops. */
  readonly dir: string;
  readonly logFile: string;
  readonly reaper: Reaper;
  /** Lets others reach the server. Resolves as soon as it listens. */
  readonly connect: () => Promise<void>;
  /** Refuses connections to the server. Resolves when that is in effect. */
  readonly disconnect: () => Promise<void>;
  /** Returns the milliseconds since the cluster was created, for the log. */
  readonly nowMs: () => number;
  /** Called when the server crashes by itself. */
  readonly onCrash: (why: string) => void;
  /** Called when the server ended because this machine failed, for example because its disk is full. */
  readonly onMachineError: (error: Error) => void;
}

/** Options of a cluster of local processes. */
export interface LocalClusterOptions {
  readonly nodes: readonly string[];
  /** Names of the ports that each node has. */
  readonly ports: readonly string[];
  /**
   * Folder of the run. Logs are written to `logs/<node>.log` and stay. Data are in `nodes/<node>`, which is removed
   * when the cluster stops.
   */
  readonly dir: string;
  readonly makeNode: (place: Place) => LocalNode;
  /** Returns true if a node did not start because another program has taken its port. */
  readonly isPortTaken?: (error: unknown) => boolean;
}

/** A cluster without its clients. */
export interface LocalCluster {
  readonly cluster: Omit<Cluster, 'request' | 'roundTripMs'>;
  readonly time: RealTime;
  /** Returns the addresses at which clients reach a node. */
  readonly addresses: (node: string) => Addresses;
}

/** Names of the folders with a replica's data, and with a copy of them. */
export const DATA = 'data';
const COPY = 'copy';

/** Replaces a folder by a copy of another one, which need not exist. */
async function replaceFolder(from: string, to: string): Promise<void> {
  await rm(to, { recursive: true, force: true });
  if (existsSync(from)) await cp(from, to, { recursive: true });
}

/** Maximum number of attempts to start, because another program may take a free port before a server listens there. */
const PORT_TRIES = 3;

/**
 * Creates a cluster of local processes that communicate over loopback. Servers and the network stack are real. Relays
 * between them cut, slow and clog links. Clock faults are not possible, because all processes share this machine's
 * clock.
 */
export function createLocalCluster(options: LocalClusterOptions): LocalCluster {
  const { nodes, ports, dir, makeNode, isPortTaken = () => false } = options;
  const time = new RealTime();
  const reaper = new Reaper();
  let network: Relays | undefined;
  let processes = new Map<string, LocalNode>();
  let stopping: Promise<void> | undefined;
  const crashListeners: ((node: string, why: string) => void)[] = [];
  /** Faults that are being injected or healed. */
  const pending = new Set<Promise<unknown>>();
  /** Changes of disks that are under way. */
  const copying = new Set<Promise<unknown>>();

  const unknownNode = (node: string): Error =>
    new Error(`There is no node ${node}. Nodes: ${nodes.join(', ')}.`);

  const links = (): Relays => {
    if (network) return network;
    throw new Error('The cluster has not been started.');
  };

  const processOf = (node: string): LocalNode => {
    const process = processes.get(node);
    if (process) return process;
    throw nodes.includes(node) ? new Error(`Node ${node} has never been started.`) : unknownNode(node);
  };

  const each = async (
    ids: readonly string[],
    action: (process: LocalNode) => void | Promise<void>,
  ): Promise<void> => {
    if (stopping) return;
    const all = Promise.all(ids.map(processOf).map(async (process) => action(process)));
    pending.add(all);
    try {
      await all;
    } finally {
      pending.delete(all);
    }
  };

  const folderOf = (node: string): string => dataDirOf(dir, node);

  const eachFolder = async (
    ids: readonly string[],
    action: (folder: string) => Promise<void>,
  ): Promise<void> => {
    if (stopping) return;
    const all = Promise.all(ids.map(folderOf).map(action));
    copying.add(all);
    try {
      await all;
    } finally {
      copying.delete(all);
    }
  };

  async function prepare(): Promise<void> {
    const relays = (network = await Relays.start({ nodes, ports }, (error) => time.fail(error)));
    processes = new Map(
      nodes.map((id) => [
        id,
        makeNode({
          id,
          addresses: new Map(nodes.map((node) => [node, relays.addresses(id, node)])),
          dir: folderOf(id),
          logFile: logFileOf(dir, id),
          reaper,
          connect: () => relays.up(id),
          disconnect: () => relays.down(id),
          nowMs: () => time.now() / 1e6,
          onCrash: (why) => {
            if (!stopping) for (const listener of crashListeners) listener(id, why);
          },
          onMachineError: (error) => time.fail(error),
        }),
      ]),
    );
  }

  const removeNodes = async (): Promise<void> => {
    await Promise.all([...processes.values()].map((process) => process.kill()));
    await network?.stop();
    await rm(join(dir, 'nodes'), { recursive: true, force: true });
  };

  async function start(signal?: AbortSignal): Promise<void> {
    for (let tries = 1; ; tries++) {
      signal?.throwIfAborted();
      const starts: Promise<void>[] = [];
      try {
        await prepare();
        if (!stopping) starts.push(...[...processes.values()].map((process) => process.start(signal)));
        await Promise.all(starts);
        if (stopping) throw new Error('The cluster was stopped while it started.');
        return;
      } catch (error) {
        await removeNodes();
        await Promise.allSettled(starts);
        const taken = (error as NodeJS.ErrnoException).code === 'EADDRINUSE' || isPortTaken(error);
        if (!taken || tries === PORT_TRIES) throw error;
      }
    }
  }

  const faults: FaultPort = {
    nodes,
    partition: async (some) => links().cut(some),
    heal: async (some) => links().heal(some),
    impair: async (some, impairment) => links().impair(some, impairment),
    addLatency: async (link, distanceMs) => links().impair([link], { distanceMs }),
    setClock: () =>
      Promise.reject(
        new Error(
          'A cluster of processes cannot set clocks: all nodes share that of this machine. Use the docker cluster or the simulation.',
        ),
      ),
    failDisk: () => Promise.reject(new Error('The disk of local processes is that of this machine.')),
    healDisk: () => {},
    disks: {
      wipe: (ids) => eachFolder(ids, (folder) => rm(join(folder, DATA), { recursive: true, force: true })),
      copy: (ids) => eachFolder(ids, (folder) => replaceFolder(join(folder, DATA), join(folder, COPY))),
      restore: (ids) => eachFolder(ids, (folder) => replaceFolder(join(folder, COPY), join(folder, DATA))),
    },
    kill: (ids) => each(ids, (process) => process.kill()),
    shutDown: (ids) => each(ids, (process) => process.shutDown()),
    restart: (ids) => each(ids, (process) => process.start()),
    pause: (ids) => each(ids, (process) => process.pause()),
    resume: (ids) => each(ids, (process) => process.resume()),
    after: (delayMs, action) => time.after(delayMs, action),
  };

  return {
    time,
    addresses: (node) => links().addresses(CLIENTS, node),
    cluster: {
      kind: 'processes',
      nodes,
      faults,
      start,
      now: () => time.now(),
      after: (delayMs, action) => time.after(delayMs, action),
      onCrash: (listener) => {
        crashListeners.push(listener);
      },
      run: (main, runOptions) => {
        for (const process of processes.values()) process.note(OPERATIONS_BEGIN);
        return time.run(main, runOptions);
      },
      stop: () => {
        stopping ??= (async () => {
          time.close();
          await Promise.allSettled(copying);
          await removeNodes();
          await Promise.allSettled(pending);
        })();
        return stopping;
      },
    },
  };
}
