import type { MongoClient } from 'mongodb';
import { type OpenClient, Refused, type Value } from 'splitbrain';
import type { Connection } from '../connection.js';
import { type Step, transact } from '../sql/transaction.js';
import { connect } from './connect.js';
import { objectsOf } from './objects.js';
import type { MongoOptions } from './options.js';
import { errorFor } from './outcome.js';
import { statements } from './statements.js';

/**
 * Opens the client of a process. Before each operation it asks its own node which one is the primary, so it follows a
 * failover as soon as that node knows of it. Operations are never repeated.
 */
export const openClient: OpenClient = ({ node, nodes, options }) => {
  const concerns = options as MongoOptions;
  const connections = nodes.map(connect);
  const own = connections[nodes.findIndex(({ id }) => id === node)] as Connection<MongoClient>;

  async function primary(): Promise<MongoClient> {
    const driver = await own.open();
    let hello: { readonly hosts?: readonly string[]; readonly primary?: string };
    try {
      hello = await driver.db().command({ hello: 1 });
    } catch (cause) {
      throw new Refused('The node did not say which one is the primary', { cause });
    }
    // Nodes know each other by other addresses than clients do, but in the same order.
    const connection = connections[hello.hosts?.indexOf(hello.primary ?? '') ?? -1];
    if (!connection) throw new Refused('There is no primary');
    return connection.open();
  }

  const changing =
    (operator: string) =>
    async (key: string, value: Value): Promise<void> => {
      const objects = objectsOf(await primary(), concerns);
      try {
        await objects.updateOne({ _id: key }, { [operator]: { value } }, { upsert: true });
      } catch (error) {
        throw errorFor(error);
      }
    };

  return {
    async read(key) {
      const driver = await (concerns.readPreference === 'primary' ? primary() : own.open());
      const found = await objectsOf(driver, concerns).findOne({ _id: key });
      return found?.value ?? null;
    },
    write: changing('$set'),
    append: changing('$push'),
    add: changing('$addToSet'),
    remove: changing('$pull'),
    async txn(_, value) {
      const driver = await primary();
      const session = driver.startSession({ causalConsistency: false });
      const isLocking = concerns.transactionReads === 'locking';
      const all = statements(session, objectsOf(driver, concerns), isLocking);
      try {
        // What cannot be rolled back ends with its session.
        return await transact(all, value as unknown as readonly Step[], () => Promise.resolve());
      } finally {
        await session.endSession();
      }
    },
    async inspect() {
      const all = await objectsOf(await own.open(), { ...concerns, readConcern: 'local' })
        .find()
        .toArray();
      return Object.fromEntries(all.map(({ _id, value = null }) => [_id, { value }]));
    },
    async close() {
      await Promise.all(connections.map((connection) => connection.end()));
    },
  };
};
