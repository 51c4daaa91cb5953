// MariaDB with optional replicas, tested at each of InnoDB's isolation levels. `options.ts` has the options, and
// `client.ts` maps operations to the driver and classifies its errors. The findings are in docs/databases/mariadb.md.

import { setTimeout as sleep } from 'node:timers/promises';
import {
  defineTarget,
  exemptFromCorruption,
  exemptFromPowerLoss,
  type NodeAddress,
  server,
  type ServerContext,
  type ServerDefinition,
  whereCheckable,
} from 'splitbrain';
import { dockerImage, nodeIndex } from '../database.js';
import { sqlOperations, validateFailover } from '../sql.js';
import { computedWrites, connect, isReady, openClient, query } from './client.js';
import { claims, type MariadbOptions, options } from './options.js';

/** Time that a switchover waits for the replica to catch up with the old primary. */
const SWITCHOVER_TIMEOUT_S = 2;
const RELAY_LOG_TIMEOUT_MS = 10_000;
const POLL_INTERVAL_MS = 50;

const isReplica = async (node: ServerContext): Promise<boolean> =>
  (await query(node, 'SELECT @@read_only AS result'))?.['result'] === 1;

/** Waits until a replica has applied the primary's current binary log, and returns false on timeout. */
async function catchUp(replica: NodeAddress, primary: NodeAddress, timeoutS: number): Promise<boolean> {
  const position = String((await query(primary, 'SELECT @@gtid_binlog_pos AS position'))?.['position']);
  return (
    (await query(replica, `SELECT MASTER_GTID_WAIT(?, ${timeoutS}) AS result`, position))?.['result'] === 0
  );
}

/** Returns true if a node is the primary, or a connected replica that has caught up. */
async function hasJoined(node: ServerContext): Promise<boolean> {
  const [primary] = node.joins ?? node.nodes;
  if (!primary || primary.id === node.id) return true;
  const status = await query(node, 'SHOW REPLICA STATUS');
  return status?.['Slave_IO_Running'] === 'Yes' && catchUp(node, primary, 0.1);
}

/**
 * Blocks writes on the old primary, lets the replica catch up if it can, and kills the primary.
 * @param kill kills the primary. A graceful shutdown would acknowledge commits that are still waiting for a replica.
 */
async function fence(
  primary: ServerContext,
  replica: ServerContext,
  kill: () => Promise<void>,
): Promise<void> {
  const connection = connect(primary);
  try {
    const driver = await connection.open();
    // The lock is held as long as this connection is open.
    await driver.query(
      `SET STATEMENT lock_wait_timeout = ${SWITCHOVER_TIMEOUT_S} FOR FLUSH TABLES WITH READ LOCK`,
    );
    await catchUp(replica, primary, SWITCHOVER_TIMEOUT_S);
  } catch {
    // An unresponsive primary is killed too.
  }
  try {
    await kill();
  } finally {
    await connection.close();
  }
}

/** Stops a replica's I/O thread and waits until it has applied its relay log. */
async function drainRelayLog(replica: ServerContext): Promise<void> {
  await query(replica, 'STOP REPLICA IO_THREAD');
  const deadline = performance.now() + RELAY_LOG_TIMEOUT_MS;
  for (;;) {
    const received = (await query(replica, 'SHOW REPLICA STATUS'))?.['Gtid_IO_Pos'] as string | undefined;
    const applied = (await query(replica, 'SELECT @@gtid_slave_pos AS position'))?.['position'] as string;
    if (!received || received === applied) return;
    if (performance.now() > deadline)
      throw new Error(`${replica.id} received GTID ${received}, but applied only ${applied}`);
    await sleep(POLL_INTERVAL_MS);
  }
}

/**
 * Promotes a replica, after killing the old primary if `failover=fenced`. When the fault ends, the other nodes restart
 * empty and replay the new primary's binary log from the start.
 */
export const promote: NonNullable<ServerDefinition['promote']> = async (
  replica,
  { others, kill, rejoin },
) => {
  if (!(await isReplica(replica))) return undefined;
  if (replica.options['failover'] === 'fenced') {
    for (const other of others) {
      // An unresponsive node may be the primary.
      if (!(await isReplica(other).catch(() => false))) await fence(other, replica, () => kill([other]));
    }
  }
  await drainRelayLog(replica);
  await query(replica, 'STOP REPLICA');
  await query(replica, 'RESET REPLICA ALL');
  if (replica.options['replication'] === 'semi-synchronous')
    await query(replica, 'SET GLOBAL rpl_semi_sync_master_enabled = ON');
  await query(replica, 'SET GLOBAL read_only = OFF');
  return () => rejoin(others);
};

function command({ id, dir, port, nodes, joins, options }: ServerContext): readonly (string | number)[] {
  const { isolation, snapshotIsolation, replication, semiSyncTimeoutMs, binlog, flush, failover } =
    options as MariadbOptions;
  const [primary] = joins ?? nodes;
  const isPrimary = !primary || primary.id === id;
  const args = [
    ...['sh', 'start-node', dir, port, nodeIndex({ id, nodes }) + 1],
    ...(isPrimary ? ['', ''] : [primary.host, primary.port]),
    `--transaction-isolation=${isolation.toUpperCase()}`,
    `--innodb-snapshot-isolation=${snapshotIsolation ? 'ON' : 'OFF'}`,
    `--innodb-flush-log-at-trx-commit=${flush === 'commit' ? 1 : 0}`,
    `--binlog-format=${binlog.toUpperCase()}`,
    `--rpl-semi-sync-master-timeout=${semiSyncTimeoutMs}`,
  ];
  if (replication !== 'asynchronous')
    args.push(`--rpl-semi-sync-${isPrimary ? 'master' : 'slave'}-enabled=ON`);
  if (failover !== 'none') {
    // A promoted replica needs the complete binary log. With the default wait point, AFTER_COMMIT, other clients would see
    // a commit that is still waiting for a replica and may be lost.
    args.push('--log-bin=all', '--log-slave-updates', '--rpl-semi-sync-master-wait-point=AFTER_SYNC');
    if (!isPrimary) args.push('--read-only=ON');
  }
  return args;
}

/** MariaDB from Debian. The first node is the primary, and the others are replicas. */
export const mariadb = defineTarget<MariadbOptions>({
  name: 'mariadb',
  summary: "MariaDB 11.8 at each of InnoDB's isolation levels (as in MySQL), with optional replicas",
  options,
  operations: [...sqlOperations, ...Object.keys(computedWrites)],
  validate(options, _nodes, adminCommands, operations) {
    const { binlog, isolation, failover } = options;
    if (binlog === 'statement' && isolation.startsWith('read-'))
      return `InnoDB does not support statement-based logging under ${isolation}: use binlog=row, or isolation=repeatable-read.`;
    if (failover !== 'none' && operations.includes('insert'))
      return 'This workload runs on the first node only: use failover=none, or --workload append-log.';
    return validateFailover(options, adminCommands);
  },
  claims: whereCheckable(claims),
  exemptions: () => [
    // Crash recovery rolls back the transactions that the binary log lacks, even if replicas have applied them. See "Binary
    // Log Group Commit and InnoDB Flushing Performance" in MariaDB's documentation.
    {
      ...exemptFromPowerLoss('with the default sync_binlog=0, the binary log is not fsynced'),
      guarantees: 'all',
    },
    exemptFromCorruption('replication never compares or repairs tables'),
  ],
  // With one node, faults would only reduce concurrency.
  defaults: { workload: 'txn-list-append', nodes: 1, faults: [] },
  nodes: server({
    ...dockerImage('mariadb'),
    command,
    ready: isReady,
    joined: hasJoined,
    promote,
    driver: 'mysql2',
  }),
  client: openClient,
});
