import type { Host } from 'splitbrain/replica';
import type { TransactionalOptions } from './options.js';

type Placement = Pick<TransactionalOptions, 'leaders' | 'partitions'>;

/**
 * Returns the node that leads the data of a key. With several leaders it is each node for its own clients; with partitions the
 * last letter decides, so that keys with neighbouring names are apart.
 */
export function leaderOf(key: string, { id, nodes }: Pick<Host, 'id' | 'nodes'>, options: Placement): string {
  if (options.leaders === 'all') return id;
  return nodes[(key.charCodeAt(key.length - 1) || 0) % options.partitions] as string;
}

/** Returns the nodes that lead data. */
export const leadersAmong = (
  nodes: readonly string[],
  { leaders, partitions }: Placement,
): readonly string[] => (leaders === 'all' ? nodes : nodes.slice(0, partitions));
