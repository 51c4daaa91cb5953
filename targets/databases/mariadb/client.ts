import type { Connection as Driver, RowDataPacket } from 'mysql2/promise';
import type { OpenClient, ServerContext } from 'splitbrain';
import { type Dialect, transactionClient } from '../sql/client.js';
import { leaderClient, ownFirst } from '../sql/leader-client.js';
import { ask } from './ask.js';
import { withComputedWrites } from './computed-writes.js';
import { connect } from './connect.js';
import type { MariadbOptions } from './options.js';
import { readAll, statements } from './statements.js';

/** Returns whether a node is the primary, or a replica that is connected to it and has all that it has. */
export async function isJoined(node: ServerContext): Promise<boolean> {
  const [primary] = node.joins ?? node.nodes;
  if (!primary || primary.id === node.id) return true;
  const status = await ask(node, 'SHOW REPLICA STATUS');
  if (status?.['Slave_IO_Running'] !== 'Yes') return false;
  const newest = await ask(primary, 'SELECT @@gtid_binlog_pos AS position');
  const reached = await ask(node, 'SELECT MASTER_GTID_WAIT(?, 0.1) AS late', String(newest?.['position']));
  return reached?.['late'] === 0;
}

/** Returns whether a server takes writes. */
async function leads(driver: Driver): Promise<boolean> {
  const [rows] = await driver.query<RowDataPacket[]>('SELECT @@read_only = 0 AS leads');
  return rows[0]?.['leads'] === 1;
}

/** Opens the client of a process. */
export const openClient: OpenClient = (place) => {
  const { reads, failover } = place.options as MariadbOptions;
  const made = new Set<string>();
  const dialect: Dialect<Driver> = {
    connect,
    statements: (driver, isAtCopy) => statements(driver, isAtCopy ? undefined : made),
    readAll,
  };
  // Operations are named without any options.
  if (failover === undefined || failover === 'none')
    return withComputedWrites(transactionClient(place, reads, dialect), connect(place.nodes[0] ?? place));
  return leaderClient(place, ownFirst(place), { ...dialect, leads, staysWithLeader: false });
};
