import type { Client as Driver } from 'cassandra-driver';
import { Refused, type Value } from 'splitbrain';
import { dataCenterName, dataCenterSizes } from './data-centres.js';
import { LEVELS, transactionAt } from './levels.js';
import { now } from './now.js';
import type { CassandraOptions } from './options.js';
import { errorFor } from './outcome.js';

/** A row of the table of all objects. Registers and counters have a value, which is JSON, and sets have items. */
interface Row {
  readonly key: string;
  readonly value: string | null;
  readonly items: readonly string[] | null;
}

const valueOf = ({ value, items }: Row): Value =>
  JSON.parse(items ? `[${items.join()}]` : (value ?? 'null')) as Value;

/** Creates the table unless it is there, with a replica of each object on each node. */
export async function createTable(
  driver: Driver,
  nodeCount: number,
  options: CassandraOptions,
): Promise<void> {
  const replicas = dataCenterSizes(nodeCount, options).map(
    (size, index) => `'${dataCenterName(index)}': ${size}`,
  );
  await driver.execute(
    `CREATE KEYSPACE IF NOT EXISTS splitbrain WITH replication = {'class': 'NetworkTopologyStrategy', ${replicas.join()}}`,
  );
  await driver.execute(
    'CREATE TABLE IF NOT EXISTS splitbrain.objects (key text PRIMARY KEY, value text, items set<text>)',
  );
}

/** Sets whether reads through this node repair replicas that differ, and tells the other nodes. */
export async function setReadRepair(driver: Driver, isOn: boolean): Promise<void> {
  await driver.execute(`ALTER TABLE splitbrain.objects WITH read_repair = '${isOn ? 'BLOCKING' : 'NONE'}'`);
}

/** Returns the values of all objects by key, as inspections show them. Replicas that differ are repaired if they answer. */
export async function readAll(
  driver: Driver,
  level: number,
): Promise<Readonly<Record<string, { readonly value: Value }>>> {
  const { rows } = await driver.execute('SELECT * FROM splitbrain.objects', [], { consistency: level });
  return Object.fromEntries((rows as unknown as Row[]).map((row) => [row.key, { value: valueOf(row) }]));
}

/**
 * Returns the value of an object, or null if it has none.
 * @throws Refused if it could not be read, which changes nothing
 */
export async function read(driver: Driver, { reads }: CassandraOptions, key: string): Promise<Value> {
  const statement = 'SELECT * FROM splitbrain.objects WHERE key = ?';
  try {
    const { rows } = await driver.execute(statement, [key], { consistency: LEVELS[reads] });
    return rows[0] ? valueOf(rows[0] as unknown as Row) : null;
  } catch (error) {
    throw new Refused('Not read', { cause: error });
  }
}

/** How an object is changed: what `SET` says in CQL, with the type and the text of its only argument. */
export interface Change {
  readonly set: string;
  readonly type: 'text' | 'set<text>';
  readonly to: string | readonly string[];
}

/** The change that gives an object a value. */
export const settingTo = (value: Value): Change => ({
  set: 'value = ?',
  type: 'text',
  to: JSON.stringify(value),
});

/**
 * Changes an object.
 * @throws Refused if that certainly did not happen
 */
export async function change(
  driver: Driver,
  { writes, timestamps }: CassandraOptions,
  key: string,
  { set, type, to }: Change,
): Promise<void> {
  const transaction = transactionAt(writes);
  // Only a condition makes a transaction, and this one always holds.
  const condition = transaction ? " IF value != ''" : '';
  try {
    await driver.execute(`UPDATE splitbrain.objects SET ${set} WHERE key = ?${condition}`, [to, key], {
      hints: [type, 'text'],
      // A transaction has a timestamp of its own.
      ...(transaction ?? {
        consistency: LEVELS[writes],
        ...(timestamps === 'clients' && { timestamp: now() }),
      }),
    });
  } catch (error) {
    throw errorFor(error, transaction !== undefined);
  }
}

/**
 * Replaces a value by another one if the object still has it. Without transactions that is a read and then a write, between
 * which others may write.
 * @returns whether the object had the value
 * @throws Refused if it certainly was not changed
 */
export async function replace(
  driver: Driver,
  options: CassandraOptions,
  key: string,
  [from, to]: readonly [from: Value, to: Value],
): Promise<boolean> {
  const transaction = transactionAt(options.writes);
  if (!transaction) {
    const isThere = JSON.stringify(await read(driver, options, key)) === JSON.stringify(from);
    if (isThere) await change(driver, options, key, settingTo(to));
    return isThere;
  }
  const statement = 'UPDATE splitbrain.objects SET value = ? WHERE key = ? IF value = ?';
  const texts = [JSON.stringify(to), key, from === null ? null : JSON.stringify(from)];
  try {
    const answer = await driver.execute(statement, texts, transaction);
    return answer.wasApplied();
  } catch (error) {
    throw errorFor(error, true);
  }
}
