import type { ServerContext, ServerDefinition } from 'splitbrain';
import { connect } from './connect.js';

/** Maximum seconds in which a standby becomes the primary. */
const PROMOTED_WITHIN_S = 10;

/** Maximum milliseconds until a node takes the operator's connection. He is more patient than clients. */
const OPEN_WITHIN_MS = 5_000;

/** Runs a query at a node, and returns the truth value that is its answer. */
async function ask(at: ServerContext, query: string): Promise<boolean> {
  const connection = connect(at, '', OPEN_WITHIN_MS);
  try {
    const { rows } = await (await connection.open()).query<{ answer: boolean }>(`SELECT ${query} AS answer`);
    return rows[0]?.answer ?? false;
  } finally {
    await connection.close();
  }
}

const isStandby = (at: ServerContext): Promise<boolean> => ask(at, 'pg_is_in_recovery()');

/**
 * Makes a standby the primary; nothing happens if it is that already. With `failover=fenced` the old one is stopped first. In the end
 * all others begin anew as its standbys, with a copy of its data.
 */
export const promote: NonNullable<ServerDefinition['promote']> = async (
  standby,
  { others, stop, rejoin },
) => {
  if (!(await isStandby(standby))) return undefined;
  if (standby.options['failover'] === 'fenced') {
    // A node that does not answer may lead.
    const follow = await Promise.all(others.map((other) => isStandby(other).catch(() => false)));
    await stop(others.filter((_, index) => !follow[index]));
  }
  if (!(await ask(standby, `pg_promote(true, ${PROMOTED_WITHIN_S})`))) {
    throw new Error(`${standby.id} did not become the primary within ${PROMOTED_WITHIN_S} s.`);
  }
  return () => rejoin(others);
};
