import type { NodeAddress, ServerContext } from 'splitbrain';
import { connect } from '../postgres/connect.js';

/** A node's part in replication. */
interface Part {
  readonly leads: boolean;
  /** Timeline that it writes or copies; each new leader begins another one. Null if it does neither. */
  readonly timeline: number | null;
}

const PART = `SELECT NOT pg_is_in_recovery() AS leads,
  CASE WHEN pg_is_in_recovery() THEN (SELECT received_tli FROM pg_stat_wal_receiver WHERE status = 'streaming')
    ELSE ('x' || left(pg_walfile_name(pg_current_wal_lsn()), 8))::bit(32)::int END AS timeline`;

async function partOf(node: NodeAddress): Promise<Part> {
  const connection = connect(node);
  try {
    const { rows } = await (await connection.open()).query<Part>(PART);
    return rows[0] as Part;
  } finally {
    await connection.close();
  }
}

/** Returns whether Patroni knows that commits wait for a node, so that it may become the leader. */
async function isAwaited({ host, ports }: NodeAddress): Promise<boolean> {
  const { ok } = await fetch(`http://${host}:${ports['patroni']}/synchronous`);
  return ok;
}

/**
 * Returns whether all nodes work together: one leads, the others copy it, and with synchronous replication one of them
 * could take over. The first node answers for all.
 */
export async function areTogether({ id, nodes, options }: ServerContext): Promise<boolean> {
  if (id !== nodes[0]?.id) return true;
  const parts = await Promise.all(nodes.map(partOf));
  const [leader, ...others] = parts.filter(({ leads }) => leads);
  if (!leader || others.length > 0) return false;
  if (parts.some(({ timeline }) => timeline !== leader.timeline)) return false;
  if (options['replication'] === 'asynchronous' || nodes.length === 1) return true;
  return (await Promise.all(nodes.map(isAwaited))).includes(true);
}
