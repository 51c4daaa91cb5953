import { setTimeout as sleep } from 'node:timers/promises';
import type { Client as Driver } from 'cassandra-driver';
import type { NodeAddress } from 'splitbrain';
import { Connection, OPEN_WITHIN_MS } from '../connection.js';

async function noAnswerWithin(ms: number): Promise<never> {
  await sleep(ms, undefined, { ref: false });
  throw new Error(`No answer within ${ms} ms`);
}

/**
 * Makes a connection to a node, which coordinates all statements. They are never repeated, nor sent to another node.
 * @param withinMs maximum milliseconds until it is open
 */
export function connect(
  { host, port }: Pick<NodeAddress, 'host' | 'port'>,
  withinMs = OPEN_WITHIN_MS,
): Connection<Driver> {
  return new Connection<Driver>({
    async open(lost) {
      const { Client, policies } = (await import('cassandra-driver')).default;
      const address = `${host}:${port}`;
      const driver = new Client({
        contactPoints: [address],
        isMetadataSyncEnabled: false,
        // By default the driver first asks for a version that Cassandra refuses, and connects once more.
        protocolOptions: { maxVersion: 4 },
        policies: {
          loadBalancing: new policies.loadBalancing.AllowListPolicy(
            new policies.loadBalancing.RoundRobinPolicy(),
            [address],
          ),
          retry: new policies.retry.FallthroughRetryPolicy(),
          // Statements have the timestamps that they are given, or the node's. The type does not know that.
          timestampGeneration: null as never,
        },
        queryOptions: { isIdempotent: false, prepare: false },
        // The client knows how long it waits for an answer.
        socketOptions: { connectTimeout: withinMs, readTimeout: 0 },
      });
      // Otherwise the driver would connect again by itself, after a second or more.
      driver.on('hostDown', (node: { readonly address: string }) => {
        if (node.address !== address) return;
        lost();
        void driver.shutdown();
      });
      const connected = driver.connect();
      try {
        // The driver has no limit for a node that accepts the connection and then says nothing.
        await Promise.race([connected, noAnswerWithin(withinMs)]);
      } catch (error) {
        // It can only be ended once it is connected.
        void connected.then(
          () => driver.shutdown(),
          () => {},
        );
        throw error;
      }
      return driver;
    },
    close: (driver) => driver.shutdown(),
  });
}
