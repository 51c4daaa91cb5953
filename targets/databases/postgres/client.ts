import type { Client as Driver } from 'pg';
import type { OpenClient, ServerContext } from 'splitbrain';
import { type Dialect, transactionClient } from '../sql/client.js';
import { leaderClient, ownFirst } from '../sql/leader-client.js';
import { connect } from './connect.js';
import { leads } from './leader.js';
import type { PostgresOptions } from './options.js';
import { readAll, statements } from './statements.js';
import { replicateLogically } from './subscribe.js';

/**
 * Returns whether a node serves. The first one is the primary, where the table of all objects is created; standbys serve
 * when they have it, and so does a primary that has become one. With logical replication each node creates its own.
 */
export async function serves({ id, nodes, options, joins, ...at }: ServerContext): Promise<boolean> {
  const isLogical = options['replication'] === 'logical';
  const connection = connect(at);
  try {
    const driver = await connection.open();
    await driver.query(
      (id === nodes[0]?.id && !joins) || isLogical
        ? 'CREATE TABLE IF NOT EXISTS objects (key text PRIMARY KEY, value jsonb)'
        : 'SELECT FROM objects',
    );
    if (isLogical) await replicateLogically(driver, id);
    return true;
  } catch {
    return false;
  } finally {
    await connection.close();
  }
}

/** Opens the client of a process. */
export const openClient: OpenClient = (place) => {
  const { isolation, reads, writes, replication, failover } = place.options as PostgresOptions;
  const settings = replication === 'mixed' && place.process % 2 === 0 ? '-c synchronous_commit=local' : '';
  const dialect: Dialect<Driver> = {
    connect: (at) => connect(at, settings),
    // A standby refuses serializable transactions.
    statements: (driver, isAtCopy) =>
      statements(
        driver,
        isAtCopy && isolation === 'serializable' ? 'repeatable read' : isolation.replace('-', ' '),
      ),
    readAll,
  };
  // Operations are named without any options.
  if (failover === undefined || failover === 'none') {
    return transactionClient(writes === 'anywhere' ? { ...place, nodes: [] } : place, reads, dialect);
  }
  return leaderClient(place, ownFirst(place), { ...dialect, leads, staysWithLeader: false });
};
