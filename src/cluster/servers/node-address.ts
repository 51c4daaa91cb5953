import type { NodeAddress, ServerContext } from '../../api/server.js';
import { formatAddress } from '../../base/address.js';
import type { Value } from '../../history/event.js';
import type { Addresses } from '../relay/relay-network.js';

/**
 * Returns a node's address.
 * @param addresses addresses of its ports, by name
 */
export function addressOf(id: string, addresses: Addresses): NodeAddress {
  const [first] = Object.values(addresses);
  if (!first) throw new Error(`Node ${id} has no port.`);
  const ports = Object.fromEntries(Object.entries(addresses).map(([name, { port }]) => [name, port]));
  return { id, ...first, ports, address: formatAddress(first) };
}

/**
 * Returns the description that a server gets of itself and of all nodes.
 * @param nodes all nodes, with the addresses at which this server reaches them
 */
export function placeOf(
  id: string,
  nodes: readonly NodeAddress[],
  {
    joins,
    ...more
  }: {
    readonly dir: string;
    readonly options: Readonly<Record<string, Value>>;
    readonly bugs: readonly string[];
    readonly keys: readonly string[];
    /** Names of the nodes that it joins; see `ServerPlace.joins`. */
    readonly joins: readonly string[] | undefined;
  },
): ServerContext {
  const own = nodes.find((node) => node.id === id) as NodeAddress;
  const peers = nodes.filter((node) => node !== own).map(({ address }) => address);
  const joined = joins && { joins: nodes.filter((node) => joins.includes(node.id)) };
  return { ...own, peers, nodes, ...more, ...joined };
}
