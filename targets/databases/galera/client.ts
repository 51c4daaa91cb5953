import type { Connection as Driver } from 'mysql2/promise';
import type { OpenClient, ServerContext } from 'splitbrain';
import { ask } from '../mariadb/ask.js';
import { connect } from '../mariadb/connect.js';
import { readAll, statements } from '../mariadb/statements.js';
import { transactionClient } from '../sql/client.js';

/** Returns whether a node has all that the others have, and is connected to all of them. */
export async function isJoined(node: ServerContext): Promise<boolean> {
  const status = await ask(
    node,
    `SELECT SUM(variable_name = 'wsrep_cluster_size' AND variable_value = ?) AS together,
            SUM(variable_name = 'wsrep_local_state_comment' AND variable_value = 'Synced') AS synced
     FROM information_schema.global_status`,
    String(node.nodes.length),
  );
  return Number(status?.['together']) === 1 && Number(status?.['synced']) === 1;
}

/** Opens the client of a process. All of its transactions run on the node of the client. */
export const openClient: OpenClient = (place) => {
  const made = new Set<string>();
  return transactionClient<Driver>({ ...place, nodes: [] }, 'anywhere', {
    connect,
    statements: (driver) => statements(driver, made),
    readAll,
  });
};
