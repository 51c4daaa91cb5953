import type { ClientSession, Collection, MongoClient, MongoError } from 'mongodb';
import { type OpenClient, Refused, type Value } from 'splitbrain';
import { type Address, CONNECT_TIMEOUT_MS, Connection, refuse } from '../connection.js';
import { inspection, parseValue } from '../database.js';
import { type MicroOp, type Statements, transact } from '../sql.js';
import type { MongoOptions } from './options.js';

/** The collection that stores all documents. */
export const COLLECTION = 'objects';

/** Without a socket timeout, an operation on a dead node would keep this process alive. */
const SOCKET_TIMEOUT_MS = 10_000;

/**
 * NotWritablePrimary, NotPrimaryOrSecondary and DuplicateKey, which a server returns before it writes. A primary that steps
 * down during a write returns other codes, and that write may already have replicated.
 */
const definiteCodes: ReadonlySet<unknown> = new Set([10107, 13436, 11000]);

type Documents = Collection<{ readonly _id: string; readonly value?: Value }>;

/** Creates a direct connection to one member. The driver reconnects on its own, but retries only `commitTransaction`. */
export const connect = ({ host, port }: Address): Connection<MongoClient> =>
  new Connection<MongoClient>({
    async open() {
      const { MongoClient } = await import('mongodb');
      return new MongoClient(`mongodb://${host}:${port}`, {
        ...{ directConnection: true, retryWrites: false, retryReads: false },
        ...{ serverSelectionTimeoutMS: CONNECT_TIMEOUT_MS, connectTimeoutMS: CONNECT_TIMEOUT_MS },
        // Streaming mode would open another connection to measure round-trip times.
        serverMonitoringMode: 'poll',
        socketTimeoutMS: SOCKET_TIMEOUT_MS,
      }).connect();
    },
    close: (driver) => driver.close(),
  });

function isDefinite(error: unknown): boolean {
  const { name, code } = error as MongoError;
  // A MongoWriteConcernError can have the same codes, but occurs after the write.
  return name === 'MongoServerSelectionError' || (name === 'MongoServerError' && definiteCodes.has(code));
}

/** The label means that the transaction has not committed and never will. */
const isAborted = (error: unknown): boolean =>
  (error as Partial<MongoError>).hasErrorLabel?.('TransientTransactionError') === true;

function statements(session: ClientSession, documents: Documents, locksReads: boolean): Statements {
  const update = (_id: string, operator: string, field: string, value: Value) =>
    documents.findOneAndUpdate({ _id }, { [operator]: { [field]: value } }, { session, upsert: true });
  return {
    begin: () => Promise.resolve(session.startTransaction({ readConcern: { level: 'snapshot' } })),
    async r(key) {
      const document = await (locksReads
        ? update(key, '$inc', 'reads', 1)
        : documents.findOne({ _id: key }, { session }));
      return document?.value ?? null;
    },
    w: (key, json) => update(key, '$set', 'value', parseValue(json)),
    append: (key, json) => update(key, '$push', 'value', parseValue(json)),
    commit: () => session.commitTransaction().catch(refuse('Not committed', isAborted)),
    rollback: () => session.abortTransaction(),
  };
}

/**
 * Opens a MongoDB client. It asks its own node for the primary before each operation, so it follows a failover as soon as
 * that node learns of it.
 */
export const openClient: OpenClient = ({ node, nodes, options }) => {
  const { writeConcern, readConcern, readPreference, transactionReads } = options as MongoOptions;
  const connections = nodes.map(connect);
  const local = connections[nodes.findIndex(({ id }) => id === node)] as Connection<MongoClient>;
  const documentsOf = (driver: MongoClient, level = readConcern): Documents =>
    driver.db().collection(COLLECTION, { writeConcern: { w: writeConcern }, readConcern: { level } });

  async function primary(): Promise<MongoClient> {
    const driver = await local.open();
    const hello: { hosts?: string[]; primary?: string } = await driver
      .db()
      .command({ hello: 1 })
      .catch(refuse('The hello command failed'));
    // Members know each other by other addresses than clients do, but list them in the same order.
    const connection = connections[hello.hosts?.indexOf(hello.primary ?? '') ?? -1];
    if (!connection) throw new Refused('There is no primary');
    return connection.open();
  }

  const updateWith = (operator: string) => async (key: string, value: Value) => {
    await documentsOf(await primary())
      .updateOne({ _id: key }, { [operator]: { value } }, { upsert: true })
      .catch(refuse('Write rejected', isDefinite));
  };

  return {
    async read(key) {
      const driver = await (readPreference === 'primary' ? primary() : local.open());
      return (await documentsOf(driver).findOne({ _id: key }))?.value ?? null;
    },
    write: updateWith('$set'),
    append: updateWith('$push'),
    add: updateWith('$addToSet'),
    remove: updateWith('$pull'),
    async txn(_, value) {
      const driver = await primary();
      const session = driver.startSession({ causalConsistency: false });
      const txn = statements(session, documentsOf(driver), transactionReads === 'locking');
      try {
        // If the rollback fails, ending the session aborts the transaction.
        return await transact(txn, value as unknown as readonly MicroOp[], () => Promise.resolve());
      } finally {
        await session.endSession();
      }
    },
    async inspect() {
      const documents = await documentsOf(await local.open(), 'local')
        .find()
        .toArray();
      return inspection(documents.map(({ _id, value = null }) => [_id, value]));
    },
    close: () => Promise.all(connections.map((connection) => connection.end())),
  };
};
