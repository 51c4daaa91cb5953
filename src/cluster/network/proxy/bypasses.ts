// Finds local nodes that talk to each other behind the proxy's back, by reading their sockets from Linux's /proc.
//
// Each node is told its own address for every peer. Many systems instead dial the address that a peer advertises, which is
// the peer's real port or the relay of some other link. Partitions then miss that traffic, even while the relays carry
// and block other traffic, so the relays' counters cannot reveal it.

import { readdir, readFile, readlink } from 'node:fs/promises';
import type { Link } from '../../../api/cluster.js';
import type { AddressBook } from './address-book.js';

/** The state `TCP_ESTABLISHED`, which a connected UDP socket also has. */
const ESTABLISHED = '01';

/** 127.0.0.1 as /proc prints it on a little-endian machine, also at the end of an IPv4-mapped address. */
const LOOPBACK = '0100007F';

/** Returns the remote port of each connection to the loopback address, by the name of its socket in /proc/PID/fd. */
async function remotePorts(): Promise<Map<string, number>> {
  const tables = await Promise.all(
    ['tcp', 'tcp6', 'udp', 'udp6'].map((name) => readFile(`/proc/net/${name}`, 'utf8').catch(() => '')),
  );
  const ports = new Map<string, number>();
  for (const line of tables.join('').split('\n')) {
    const [, , remote = '', state, , , , , , inode] = line.trim().split(/\s+/);
    const [host = '', port = ''] = remote.split(':');
    if (state === ESTABLISHED && host.endsWith(LOOPBACK)) ports.set(`socket:[${inode}]`, parseInt(port, 16));
  }
  return ports;
}

/** Lists the open files of a process, or none if it has exited or belongs to another user. */
async function openFiles(pid: number): Promise<string[]> {
  const descriptors = await readdir(`/proc/${pid}/fd`).catch(() => []);
  return Promise.all(descriptors.map((fd) => readlink(`/proc/${pid}/fd/${fd}`).catch(() => '')));
}

/**
 * Returns the pairs of nodes in which the first is connected to the second other than through the relay of their link.
 * Without /proc, it finds none.
 * @param processes the IDs of each node's processes
 */
export async function findBypasses(
  book: AddressBook,
  processes: ReadonlyMap<string, readonly number[]>,
): Promise<Link[]> {
  const routes = new Map<number, { readonly viewer: string; readonly node: string }>();
  for (const [viewer, nodes] of book) {
    for (const [node, addresses] of nodes) {
      for (const { port } of Object.values(addresses)) routes.set(port, { viewer, node });
    }
  }
  const ports = await remotePorts();
  const bypasses: Link[] = [];
  for (const [from, pids] of processes) {
    const files = (await Promise.all(pids.map(openFiles))).flat();
    const used = files.flatMap((file) => routes.get(ports.get(file) ?? 0) ?? []);
    const peers = used.filter(({ viewer, node }) => viewer !== from && node !== from).map(({ node }) => node);
    for (const to of new Set(peers)) bypasses.push([from, to]);
  }
  return bypasses;
}
