import type { MongoClient } from 'mongodb';
import type { NodeAddress } from 'splitbrain';
import { Connection, OPEN_WITHIN_MS } from '../connection.js';

/** Maximum milliseconds until a node answers. Without an end an operation would keep this process alive when the node is gone. */
const ANSWER_WITHIN_MS = 10_000;

/**
 * Makes a connection to one node. The driver opens it again by itself after it was lost, but repeats no operation, except that it asks once
 * more for the outcome of a commit.
 */
export const connect = ({ host, port }: Pick<NodeAddress, 'host' | 'port'>): Connection<MongoClient> =>
  new Connection<MongoClient>({
    async open() {
      const { MongoClient } = await import('mongodb');
      return new MongoClient(`mongodb://${host}:${port}`, {
        ...{ directConnection: true, retryWrites: false, retryReads: false },
        ...{ serverSelectionTimeoutMS: OPEN_WITHIN_MS, connectTimeoutMS: OPEN_WITHIN_MS },
        // Otherwise it has one more connection on which it measures how far the node is.
        serverMonitoringMode: 'poll',
        socketTimeoutMS: ANSWER_WITHIN_MS,
      }).connect();
    },
    close: (driver) => driver.close(),
  });
