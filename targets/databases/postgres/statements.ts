import type { Client as Driver } from 'pg';
import { Refused, type Value } from 'splitbrain';
import type { Statements } from '../sql/transaction.js';
import { isRolledBack } from './outcome.js';

const READ = 'SELECT value FROM objects WHERE key = $1';

const WRITE = `INSERT INTO objects VALUES ($1, $2::jsonb)
  ON CONFLICT (key) DO UPDATE SET value = excluded.value`;

const APPEND = `INSERT INTO objects VALUES ($1, jsonb_build_array($2::jsonb))
  ON CONFLICT (key) DO UPDATE SET value = objects.value || excluded.value`;

/**
 * Returns the statements of a transaction.
 * @param isolation level as SQL names it
 */
export const statements = (driver: Driver, isolation: string): Statements => ({
  begin: () => driver.query(`BEGIN ISOLATION LEVEL ${isolation}`),
  async r(key) {
    const { rows } = await driver.query<{ value: Value }>(READ, [key]);
    return rows[0]?.value ?? null;
  },
  w: (key, json) => driver.query(WRITE, [key, json]),
  append: (key, json) => driver.query(APPEND, [key, json]),
  async commit() {
    let command: string;
    try {
      ({ command } = await driver.query('COMMIT'));
    } catch (error) {
      throw isRolledBack(error) ? new Refused('Not committed', { cause: error }) : error;
    }
    // The server answers so, and reports no error, if the transaction had failed before.
    if (command === 'ROLLBACK') throw new Refused('COMMIT was answered by ROLLBACK');
  },
  rollback: () => driver.query('ROLLBACK'),
});

/** Returns all objects that a node holds, by their keys. */
export async function readAll(driver: Driver): Promise<readonly (readonly [key: string, value: Value])[]> {
  const { rows } = await driver.query<{ key: string; value: Value }>('SELECT key, value FROM objects');
  return rows.map(({ key, value }) => [key, value]);
}
