import type { CallOptions, ClientContext, ClientFunctions, NodeAddress } from 'splitbrain';
import { type Dialect, inspected, singleSteps } from './client.js';
import { type LeaderSearch, Nodes } from './leader.js';
import { type Step, transact } from './transaction.js';

/** How a client finds the leader of one database, and speaks to it. */
export interface LeaderDialect<Driver>
  extends Dialect<Driver>, Pick<LeaderSearch<Driver>, 'leads' | 'staysWithLeader'> {
  /** Returns a function that cancels what a connection does. Absent if clients only stop waiting for it. */
  readonly canceller?: (driver: Driver, at: NodeAddress) => Promise<() => Promise<unknown>>;
}

/**
 * Makes the client of a process. Whatever it does is a transaction on the leader, and none is repeated.
 * @param nodes all nodes, in the order in which they are tried at first
 */
export function leaderClient<Driver>(
  place: Pick<ClientContext, 'host' | 'port'>,
  nodes: readonly NodeAddress[],
  { connect, statements, readAll, canceller, ...search }: LeaderDialect<Driver>,
): ClientFunctions {
  const near = connect(place);
  const all = new Nodes({ ...search, nodes, connect });
  const txn = async (steps: readonly Step[], { signal }: CallOptions): Promise<readonly Step[]> => {
    const { connection, at } = await all.leader();
    const driver = await connection.open();
    const cancel = await canceller?.(driver, at);
    let hasEnded = false;
    const giveUp = (): void => {
      if (!hasEnded) cancel?.().catch(() => {});
    };
    signal.addEventListener('abort', giveUp);
    try {
      return await transact(statements(driver, false), steps, () => connection.close());
    } finally {
      hasEnded = true;
    }
  };
  return {
    ...singleSteps(txn),
    txn: (_, steps, call) => txn(steps as unknown as readonly Step[], call),
    inspect: async () => inspected(await readAll(await near.open())),
    async close() {
      await Promise.all([near.close(), all.close()]);
    },
  };
}

/** Returns all nodes, that of a client first. */
export function ownFirst({ node, nodes }: ClientContext): readonly NodeAddress[] {
  return [...nodes.filter(({ id }) => id === node), ...nodes.filter(({ id }) => id !== node)];
}
