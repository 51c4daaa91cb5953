import type { Connection as Driver, RowDataPacket } from 'mysql2/promise';
import { Refused, type Value } from 'splitbrain';
import type { Statements } from '../sql/transaction.js';
import { isRolledBack } from './outcome.js';

/** Makes rows of objects that have no value yet. */
const MAKE = 'INSERT IGNORE INTO objects (name) VALUES ?';

const WRITE = 'INSERT INTO objects VALUES (?, ?) ON DUPLICATE KEY UPDATE value = VALUES(value)';

const APPEND = `INSERT INTO objects VALUES (?, ?)
  ON DUPLICATE KEY UPDATE value = JSON_MERGE_PRESERVE(COALESCE(value, '[]'), VALUES(value))`;

/** A row of the table of all objects, with the value in JSON. */
interface Row extends RowDataPacket {
  readonly name: string;
  readonly value: string | null;
}

/** Returns the rows that a condition selects, as objects by their names. */
async function select(
  driver: Driver,
  condition: string,
  ...parameters: readonly string[]
): Promise<readonly (readonly [name: string, value: Value])[]> {
  const [rows] = await driver.query<Row[]>(`SELECT name, value FROM objects ${condition}`, [...parameters]);
  return rows.map(({ name, value }) => [name, JSON.parse(value ?? 'null') as Value]);
}

/** Returns all objects that a node holds, by their names. */
export const readAll = (driver: Driver): ReturnType<typeof select> =>
  select(driver, "WHERE value IS NOT NULL UNION ALL SELECT CONCAT(name, '/', id), value FROM entries");

/**
 * Returns the statements of a transaction, which has the isolation level that the server was started with.
 * @param made names of objects that are known to have a row; undefined if none can be made, on a replica
 */
export const statements = (driver: Driver, made: Set<string> | undefined): Statements => ({
  async begin(keys) {
    // A serializable read of a missing row locks the place where it would be, so that nobody else can insert it. Transactions
    // would block each other for ever.
    const missing = made ? keys.filter((key) => !made.has(key)).sort() : [];
    if (missing.length > 0) {
      await driver.query(MAKE, [missing.map((key) => [key])]);
      for (const key of missing) made?.add(key);
    }
    await driver.query('BEGIN');
  },
  async r(key) {
    const [object] = await select(driver, 'WHERE name = ?', key);
    return object?.[1] ?? null;
  },
  w: (key, json) => driver.query(WRITE, [key, json]),
  append: (key, json) => driver.query(APPEND, [key, `[${json}]`]),
  async commit() {
    try {
      await driver.query('COMMIT');
    } catch (error) {
      throw isRolledBack(error) ? new Refused('Not committed', { cause: error }) : error;
    }
  },
  rollback: () => driver.query('ROLLBACK'),
});
