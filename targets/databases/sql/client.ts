import type { CallOptions, ClientContext, ClientFunctions, NodeAddress, Value } from 'splitbrain';
import type { Connection } from '../connection.js';
import { onlyReads, type Statements, type Step, transact } from './transaction.js';

/** How one database is spoken to. */
export interface Dialect<Driver> {
  readonly connect: (at: Pick<NodeAddress, 'host' | 'port'>) => Connection<Driver>;
  /**
   * Returns the statements of a transaction.
   * @param isAtCopy true if it runs on a copy of the primary, which takes only reads
   */
  readonly statements: (driver: Driver, isAtCopy: boolean) => Statements;
  /** Returns all objects that a node holds, by their keys. */
  readonly readAll: (driver: Driver) => Promise<readonly (readonly [key: string, value: Value])[]>;
}

/** Returns objects by their keys, as inspections show them. */
export const inspected = (
  objects: readonly (readonly [key: string, value: Value])[],
): Readonly<Record<string, { readonly value: Value }>> =>
  Object.fromEntries(objects.map(([key, value]) => [key, { value }]));

/** Returns functions that read or change one object, each as a transaction of one step. */
export const singleSteps = (
  txn: (steps: readonly Step[], call: CallOptions) => Promise<readonly Step[]>,
): ClientFunctions => ({
  async read(key, _, call) {
    const [[, , value] = []] = await txn([['r', key, null]], call);
    return value;
  },
  async write(key, value, call) {
    await txn([['w', key, value]], call);
  },
  async append(key, value, call) {
    await txn([['append', key, value]], call);
  },
});

/**
 * Makes the client of a process for a database whose first node is the primary. Transactions run there, and are never
 * repeated.
 * @param reads where transactions run that only read: on the primary, or each on the node of its client
 */
export function transactionClient<Driver>(
  { node, nodes, ...at }: ClientContext,
  reads: 'primary' | 'anywhere',
  { connect, statements, readAll }: Dialect<Driver>,
): ClientFunctions {
  const [first] = nodes;
  const near = connect(at);
  const primary = first && first.id !== node ? connect(first) : near;
  const txn = async (steps: readonly Step[]): Promise<readonly Step[]> => {
    const isAtCopy = reads === 'anywhere' && near !== primary && onlyReads(steps);
    const connection = isAtCopy ? near : primary;
    const driver = await connection.open();
    return transact(statements(driver, isAtCopy), steps, () => connection.close());
  };
  return {
    ...singleSteps(txn),
    txn: (_, steps) => txn(steps as unknown as readonly Step[]),
    inspect: async () => inspected(await readAll(await near.open())),
    async close() {
      await Promise.all([near.close(), primary.close()]);
    },
  };
}
