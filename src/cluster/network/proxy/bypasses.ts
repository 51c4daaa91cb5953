// Finds local nodes that talk to each other behind the proxy's back, by reading their sockets from Linux's /proc.
//
// Each node is told its own address for every peer. Many systems instead dial the address that a peer advertises, which is
// the peer's real port or the relay of some other link. Partitions then miss that traffic, even while the relays carry
// and block other traffic, so the relays' counters cannot reveal it.
//
// An open connection is traced to the node that made it. A closed one has no owner, but remains visible for a minute,
// which reveals nodes that open a connection for each request.

import { subscribe, unsubscribe } from 'node:diagnostics_channel';
import { readdir, readFile, readlink } from 'node:fs/promises';
import type { Socket } from 'node:net';
import type { Link } from '../../../api/cluster.js';
import { groupBy } from '../../../base/collections.js';
import type { AddressBook } from './address-book.js';

/** The state `TCP_ESTABLISHED`, which a connected UDP socket also has. */
const ESTABLISHED = '01';

/** 127.0.0.1 as /proc prints it on a little-endian machine, also at the end of an IPv4-mapped address. */
const LOOPBACK = '0100007F';

const TIME_WAIT = '06';
const TIME_WAIT_MS = 60_000;
/** Fewer closed connections than this may come from a command that one of the target's hooks ran. */
const MIN_STRANGERS = 10;

/** One end of a connection over the loopback interface. */
interface SocketEntry {
  readonly localPort: number;
  readonly remotePort: number;
  readonly state: string;
  /** The name of the socket in /proc/PID/fd. */
  readonly file: string;
}

async function readSockets(): Promise<SocketEntry[]> {
  const tables = await Promise.all(
    ['tcp', 'tcp6', 'udp', 'udp6'].map((name) => readFile(`/proc/net/${name}`, 'utf8').catch(() => '')),
  );
  return tables
    .join('')
    .split('\n')
    .flatMap((line) => {
      const [, local = '', remote = '', state = '', , , , , , inode] = line.trim().split(/\s+/);
      const [localPort = 0, remotePort = 0] = [local, remote].map((end) => parseInt(end.slice(-4), 16));
      return remote.includes(`${LOOPBACK}:`)
        ? [{ localPort, remotePort, state, file: `socket:[${inode}]` }]
        : [];
    });
}

const connectionName = (clientPort: number | undefined, serverPort: number | undefined): string =>
  `${clientPort} ${serverPort}`;

/** Remembers the TCP connections that this process has made, for as long as the kernel may list them. */
export class OwnConnections {
  /** When each connection was closed, by `performance.now()`. */
  readonly #closedAt = new Map<string, number>();

  readonly #onSocket = (message: unknown): void => {
    const { socket } = message as { readonly socket: Socket };
    socket.once('connect', () => {
      const name = connectionName(socket.localPort, socket.remotePort);
      this.#closedAt.set(name, Infinity);
      socket.once('close', () => this.#closedAt.set(name, performance.now()));
    });
  };

  constructor() {
    subscribe('net.client.socket', this.#onSocket);
  }

  names(): string[] {
    const expired = performance.now() - 2 * TIME_WAIT_MS;
    for (const [name, closedAt] of this.#closedAt) if (closedAt < expired) this.#closedAt.delete(name);
    return [...this.#closedAt.keys()];
  }

  stop(): void {
    unsubscribe('net.client.socket', this.#onSocket);
  }
}

/** Lists the open files of a process, or none if it has exited or belongs to another user. */
async function openFiles(pid: number): Promise<string[]> {
  const descriptors = await readdir(`/proc/${pid}/fd`).catch(() => []);
  return Promise.all(descriptors.map((fd) => readlink(`/proc/${pid}/fd/${fd}`).catch(() => '')));
}

/** Finds the bypasses of one cluster. Without /proc, it finds none. */
export class BypassFinder {
  /** Who is meant to use each port, and which node it leads to. */
  readonly #routes = new Map<number, { readonly viewer: string; readonly node: string }>();
  readonly #own = new OwnConnections();
  readonly #connectionsOfRelays: () => Promise<readonly string[] | undefined>;
  #earlier: Promise<ReadonlyMap<string, string>> | undefined;

  /** @param connectionsOfRelays returns the relay process's `OwnConnections` */
  constructor(book: AddressBook, connectionsOfRelays: () => Promise<readonly string[] | undefined>) {
    this.#connectionsOfRelays = connectionsOfRelays;
    for (const [viewer, nodes] of book) {
      for (const [node, addresses] of nodes) {
        for (const { port } of Object.values(addresses)) this.#routes.set(port, { viewer, node });
      }
    }
  }

  /** Ignores the connections that have been closed so far, such as those of a bootstrap. Only the first call counts. */
  start(): void {
    this.#earlier ??= readSockets().then((sockets) => this.#closedConnections(sockets));
  }

  /**
   * Implements `FaultMonitor.bypasses`.
   * @param processes the IDs of each node's processes
   */
  async find(processes: ReadonlyMap<string, readonly number[]>): Promise<(readonly string[])[]> {
    const sockets = await readSockets();
    return [...(await this.#openBypasses(sockets, processes)), ...(await this.#closedBypasses(sockets))];
  }

  stop(): void {
    this.#own.stop();
  }

  async #openBypasses(
    sockets: readonly SocketEntry[],
    processes: ReadonlyMap<string, readonly number[]>,
  ): Promise<Link[]> {
    const open = sockets.filter(({ state }) => state === ESTABLISHED);
    const routes = new Map(open.map(({ file, remotePort }) => [file, this.#routes.get(remotePort)]));
    const bypasses: Link[] = [];
    for (const [from, pids] of processes) {
      const files = (await Promise.all(pids.map(openFiles))).flat();
      const used = files.flatMap((file) => routes.get(file) ?? []);
      const peers = used
        .filter(({ viewer, node }) => viewer !== from && node !== from)
        .map(({ node }) => node);
      for (const to of new Set(peers)) bypasses.push([from, to]);
    }
    return bypasses;
  }

  /** Returns the nodes whose real ports were dialed by neither a relay nor this process. */
  async #closedBypasses(sockets: readonly SocketEntry[]): Promise<[string][]> {
    const earlier = await this.#earlier;
    if (!earlier) return [];
    const known = new Set([
      ...earlier.keys(),
      ...this.#own.names(),
      ...((await this.#connectionsOfRelays()) ?? []),
    ]);
    const strangers = [...this.#closedConnections(sockets)].filter(([name]) => !known.has(name));
    const byNode = groupBy(strangers, ([, node]) => node);
    return [...byNode].flatMap(([node, { length }]): [string][] => (length >= MIN_STRANGERS ? [[node]] : []));
  }

  /** Returns the node of each closed connection to a real port. Either end may be the one that remains. */
  #closedConnections(sockets: readonly SocketEntry[]): Map<string, string> {
    const closed = new Map<string, string>();
    for (const { localPort, remotePort, state } of sockets) {
      if (state !== TIME_WAIT) continue;
      const [client, server] = this.#routes.has(localPort)
        ? [remotePort, localPort]
        : [localPort, remotePort];
      const route = this.#routes.get(server);
      if (route && route.viewer === route.node) closed.set(connectionName(client, server), route.node);
    }
    return closed;
  }
}
