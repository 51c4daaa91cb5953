import { setTimeout as sleep } from 'node:timers/promises';
import type { ServerContext, ServerDefinition } from 'splitbrain';
import { ask } from './ask.js';
import { connect } from './connect.js';

/** Maximum seconds for which the operator waits until a replica has what the old primary had. */
const HAND_OVER_WITHIN_S = 2;

/** Maximum milliseconds in which a replica carries out what it has received. */
const CARRIED_OUT_WITHIN_MS = 10_000;

/** Milliseconds between two questions whether it has. */
const POLL_MS = 50;

const isReplica = async (node: ServerContext): Promise<boolean> =>
  (await ask(node, 'SELECT @@read_only AS answer'))?.['answer'] === 1;

/**
 * Ends a primary when the replica has all that it had, or cannot get it.
 * @param end ends the primary at once: told to end, it would acknowledge the commits that still wait for a replica
 */
async function handOver(
  primary: ServerContext,
  replica: ServerContext,
  end: () => Promise<void>,
): Promise<void> {
  const connection = connect(primary);
  try {
    const driver = await connection.open();
    // It takes no more writes as long as this connection is open.
    await driver.query(
      `SET STATEMENT lock_wait_timeout = ${HAND_OVER_WITHIN_S} FOR FLUSH TABLES WITH READ LOCK`,
    );
    const newest = await ask(primary, 'SELECT @@gtid_binlog_pos AS position');
    await ask(replica, `SELECT MASTER_GTID_WAIT(?, ${HAND_OVER_WITHIN_S})`, String(newest?.['position']));
  } catch {
    // A primary that does not answer is ended all the same.
  }
  try {
    await end();
  } finally {
    await connection.close();
  }
}

/**
 * Lets a replica receive nothing more, and waits until it has carried out what it has received.
 * @throws Error if that takes too long
 */
async function carryOutAll(replica: ServerContext): Promise<void> {
  await ask(replica, 'STOP REPLICA IO_THREAD');
  const deadline = performance.now() + CARRIED_OUT_WITHIN_MS;
  for (;;) {
    const received = (await ask(replica, 'SHOW REPLICA STATUS'))?.['Gtid_IO_Pos'] as string | undefined;
    const reached = (await ask(replica, 'SELECT @@gtid_slave_pos AS position'))?.['position'] as string;
    if (!received || received === reached) return;
    if (performance.now() > deadline) {
      throw new Error(`${replica.id} has received changes up to ${received}, but carried out ${reached}`);
    }
    await sleep(POLL_MS);
  }
}

/**
 * Makes a replica the primary; nothing happens if it is that already. With `failover=fenced` the old one is stopped first. In the end all
 * others begin anew as its replicas, and repeat all changes from the first one on.
 */
export const promote: NonNullable<ServerDefinition['promote']> = async (
  replica,
  { others, kill, rejoin },
) => {
  if (!(await isReplica(replica))) return undefined;
  if (replica.options['failover'] === 'fenced') {
    for (const other of others) {
      // A node that does not answer may be the primary.
      const follows = await isReplica(other).catch(() => false);
      if (!follows) await handOver(other, replica, () => kill([other]));
    }
  }
  await carryOutAll(replica);
  await ask(replica, 'STOP REPLICA');
  await ask(replica, 'RESET REPLICA ALL');
  if (replica.options['replication'] === 'semi-synchronous') {
    await ask(replica, 'SET GLOBAL rpl_semi_sync_master_enabled = ON');
  }
  await ask(replica, 'SET GLOBAL read_only = OFF');
  return () => rejoin(others);
};
