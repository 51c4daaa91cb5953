// The addresses of local nodes, which differ by viewer so that the proxy knows which link carries their traffic.

import { CLIENTS, unknownNodeError } from '../../../api/cluster.js';
import type { Addresses } from '../../real/runtime.js';

/** The addresses at which each viewer (a node or `CLIENTS`) reaches each node. A node's own are those it listens on. */
export type AddressBook = ReadonlyMap<string, ReadonlyMap<string, Addresses>>;

/** Looks up the addresses at which a viewer reaches a node. */
export function lookUp(book: AddressBook, viewer: string, node: string): Addresses {
  const addresses = book.get(viewer)?.get(node);
  if (!addresses) throw unknownNodeError(node, [...(book.get(CLIENTS)?.keys() ?? [])]);
  return addresses;
}
