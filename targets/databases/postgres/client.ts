import type { Client as Driver } from 'pg';
import { type OpenClient, Refused, type Value } from 'splitbrain';
import { type Address, CONNECT_TIMEOUT_MS, Connection, refuse } from '../connection.js';
import { type Dialect, failoverClient, type Statements, staticClient } from '../sql.js';
import type { PostgresOptions } from './options.js';

const READ = 'SELECT value FROM objects WHERE key = $1';
const WRITE = `INSERT INTO objects VALUES ($1, $2::jsonb)
  ON CONFLICT (key) DO UPDATE SET value = excluded.value`;
const APPEND = `INSERT INTO objects VALUES ($1, jsonb_build_array($2::jsonb))
  ON CONFLICT (key) DO UPDATE SET value = objects.value || excluded.value`;

const STATEMENT_COMPLETION_UNKNOWN = '40003';

/**
 * Creates a connection to a PostgreSQL node.
 * @param options session settings, such as `-c synchronous_commit=local`
 */
export function connect(
  { host, port }: Address,
  { options = '', connectionTimeoutMillis = CONNECT_TIMEOUT_MS } = {},
): Connection<Driver> {
  return new Connection<Driver>({
    async open(onLost) {
      const { Client } = await import('pg');
      const login = { user: 'postgres', database: 'postgres' };
      const driver = new Client({ host, port, ...login, options, connectionTimeoutMillis });
      // The running statement fails too, and reports the error.
      driver.on('error', onLost);
      driver.on('end', onLost);
      await driver.connect();
      return driver;
    },
    close: (driver) => driver.end(),
  });
}

/** Runs a query and returns its first row, if any. */
export async function firstRow<Row extends object>(driver: Driver, query: string): Promise<Row | undefined> {
  return (await driver.query<Row>(query)).rows[0];
}

/**
 * Returns true if an error from COMMIT means that the transaction was rolled back: SQLSTATE class 40 (transaction
 * rollback) or 23 (a deferred constraint). FATAL and PANIC errors may occur after the commit record was flushed.
 */
function isRolledBack(error: unknown): boolean {
  const { severity, code = '' } = error as { readonly severity?: string; readonly code?: string };
  return severity === 'ERROR' && /^(40|23)/.test(code) && code !== STATEMENT_COMPLETION_UNKNOWN;
}

const statements = (driver: Driver, isolation: string): Statements => ({
  begin: () => driver.query(`BEGIN ISOLATION LEVEL ${isolation.replace('-', ' ')}`),
  r: async (key) => (await driver.query<{ value: Value }>(READ, [key])).rows[0]?.value ?? null,
  w: (key, json) => driver.query(WRITE, [key, json]),
  append: (key, json) => driver.query(APPEND, [key, json]),
  async commit() {
    const { command } = await driver.query('COMMIT').catch(refuse('Not committed', isRolledBack));
    // Committing an aborted transaction is not an error; the command tag is ROLLBACK instead.
    if (command === 'ROLLBACK') throw new Refused('COMMIT returned ROLLBACK');
  },
  rollback: () => driver.query('ROLLBACK'),
});

/**
 * Returns the PostgreSQL dialect.
 * @param options session settings, as for `connect`
 */
export const postgresDialect = (isolation: PostgresOptions['isolation'], options = ''): Dialect<Driver> => ({
  connect: (address) => connect(address, { options }),
  // Hot standbys reject serializable transactions.
  statements: (driver, isOnStandby) =>
    statements(driver, isOnStandby && isolation === 'serializable' ? 'repeatable-read' : isolation),
  async readAll(driver) {
    const { rows } = await driver.query<{ key: string; value: Value }>('SELECT key, value FROM objects');
    return rows.map(({ key, value }) => [key, value]);
  },
  async isPrimary(driver) {
    const row = await firstRow<{ writable: boolean }>(driver, 'SELECT NOT pg_is_in_recovery() AS writable');
    return row?.writable ?? false;
  },
});

/** Opens a PostgreSQL client. */
export const openClient: OpenClient = (context) => {
  const { isolation, reads, writes, replication, failover } = context.options as PostgresOptions;
  const commitsLocally = replication === 'mixed' && context.process % 2 === 0;
  const dialect = postgresDialect(isolation, commitsLocally ? '-c synchronous_commit=local' : '');
  if (failover === 'manual' || failover === 'fenced') return failoverClient(context, dialect);
  if (writes === 'anywhere') return staticClient(context, 'local', dialect);
  return staticClient(context, reads === 'anywhere' ? 'local-reads' : 'primary', dialect);
};
