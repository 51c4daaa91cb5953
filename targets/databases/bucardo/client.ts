import type { Client as Driver } from 'pg';
import type { NodeAddress, OpenClient, ServerContext } from 'splitbrain';
import { connect } from '../postgres/connect.js';
import { readAll, statements } from '../postgres/statements.js';
import { transactionClient } from '../sql/client.js';

/** All rows of a node as one text, if Bucardo notes their changes; otherwise no row. */
const CONTENTS = `SELECT coalesce(string_agg(objects::text, ',' ORDER BY key), '') AS contents FROM objects
  HAVING EXISTS (SELECT FROM pg_trigger WHERE tgrelid = 'objects'::regclass AND tgname LIKE 'bucardo%')`;

async function contentsOf(node: NodeAddress): Promise<string | undefined> {
  const connection = connect(node);
  try {
    const { rows } = await (await connection.open()).query<{ contents: string }>(CONTENTS);
    return rows[0]?.contents;
  } finally {
    await connection.close();
  }
}

/** Returns whether all nodes are copied to each other, and hold the same. The first node answers for all. */
export async function areTogether({ id, nodes }: ServerContext): Promise<boolean> {
  if (id !== nodes[0]?.id) return true;
  const [first, ...others] = await Promise.all(nodes.map(contentsOf));
  return first !== undefined && others.every((contents) => contents === first);
}

/** Opens the client of a process. */
export const openClient: OpenClient = (place) =>
  transactionClient<Driver>(
    place.options['transactions'] === 'first' ? place : { ...place, nodes: [] },
    'primary',
    { connect, statements: (driver) => statements(driver, 'read committed'), readAll },
  );
