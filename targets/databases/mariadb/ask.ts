import type { RowDataPacket } from 'mysql2/promise';
import type { NodeAddress, ServerContext } from 'splitbrain';
import { connect } from './connect.js';

/**
 * Returns the first row of a node's answer to a statement; undefined if there is none.
 * @throws Error if the node does not answer
 */
export async function ask(
  node: NodeAddress,
  statement: string,
  ...parameters: readonly string[]
): Promise<RowDataPacket | undefined> {
  const connection = connect(node);
  try {
    const driver = await connection.open();
    const [rows] = await driver.query<RowDataPacket[]>(statement, [...parameters]);
    return rows[0];
  } finally {
    await connection.close();
  }
}

/** Returns whether a node answers. */
export const serves = (node: ServerContext): Promise<boolean> =>
  ask(node, 'SELECT 1').then(
    () => true,
    () => false,
  );
