// Sends records with the Producer of @platformatic/kafka. Its retries are off, so one `send` makes at most one Produce
// request, and the outcome of that request can be classified exactly.

import { setTimeout as sleep } from 'node:timers/promises';
import type { Connection as Broker, ClusterMetadata, Producer, ProducerOptions } from '@platformatic/kafka';
import { type ClientContext, Refused } from 'splitbrain';
import { type Address, CONNECT_TIMEOUT_MS, Connection, refuse, retrying } from '../connection.js';
import type { KafkaOptions } from './options.js';

/** Time that a leader waits for its followers. It is shorter than the default operation timeout. */
const PRODUCE_TIMEOUT_MS = 900;
/** Time until the coordinator aborts an open transaction, which blocks read-committed consumers until then. */
const TRANSACTION_TIMEOUT_MS = 2_000;
const BUSY_DELAY_MS = 10;
/** Every fifth transaction is aborted deliberately. */
const ABORT_INTERVAL = 5;

/**
 * Creates a client that bootstraps from one node, and caches metadata until a request fails.
 * @param brokers the addresses of brokers 1, 2, …, which replace the advertised ones. Those may be reachable only from
 * other containers.
 */
export function connect(
  { host, port }: Address,
  brokers: readonly Address[],
  options: Partial<ProducerOptions<Buffer, Buffer, Buffer, Buffer>> = {},
): Connection<Producer> {
  return new Connection<Producer>({
    async open() {
      const kafka = await import('@platformatic/kafka');
      const client = new kafka.Producer({
        ...{ clientId: 'splitbrain', bootstrapBrokers: [{ host, port }], connectTimeout: CONNECT_TIMEOUT_MS },
        ...{ retries: false, repeatOnStaleMetadata: false, metadataMaxAge: Infinity, autocreateTopics: true },
        ...{ timeout: PRODUCE_TIMEOUT_MS, producerId: -1n, producerEpoch: -1 },
        ...options,
      });
      client.on('client:metadata', (metadata: ClusterMetadata) => {
        brokers.forEach(({ host, port }, index) =>
          metadata.brokers.set(index + 1, { host, port, rack: null }),
        );
      });
      // The library picks the highest version of AddPartitionsToTxn, but versions above 3 are for brokers only (KIP-890).
      const negotiate = client[kafka.kGetApi].bind(client);
      client[kafka.kGetApi] = (name, callback) =>
        name === 'AddPartitionsToTxn'
          ? callback(null, kafka.addPartitionsToTxnV3.api as never)
          : negotiate(name, callback);
      return client;
    },
    close: (client) => client.close(),
  });
}

/** Returns the error code that a broker responded with, such as `NOT_ENOUGH_REPLICAS`; undefined for other errors. */
function errorCodeOf(error: unknown): string | undefined {
  const { apiId, errors } = error as { readonly apiId?: string; readonly errors?: readonly unknown[] };
  return apiId ?? (errors && errorCodeOf(errors[0]));
}

/** Unwraps the aggregate errors of the library, whose messages do not say what went wrong. */
const innermost = (error: unknown): unknown =>
  error instanceof AggregateError ? innermost(error.errors[0]) : error;

/**
 * Connects to the leader of a topic's only partition and runs `request`. After an error, the next call looks up the leader
 * again.
 * @throws Refused if no leader was reached
 */
export async function withLeader<Result>(
  client: Producer,
  topic: string,
  request: (leader: Broker) => Promise<Result>,
): Promise<Result> {
  let leader: Broker | undefined;
  try {
    const { topics } = await client.metadata({ topics: [topic] });
    const id = topics.get(topic)?.partitions[0]?.leader ?? -1;
    leader = (await client.connectToBrokers([id])).get(id);
    if (!leader) throw new Error(`${topic} has no leader`);
    return await request(leader);
  } catch (error) {
    client.clearMetadata();
    throw leader ? innermost(error) : new Refused('No leader', { cause: innermost(error) });
  }
}

/** Repeats a request while the coordinator is completing the previous transaction. The protocol has no other way to wait. */
async function whenIdle<Result>(request: () => Promise<Result>): Promise<Result> {
  for (;;) {
    try {
      return await request();
    } catch (error) {
      if (errorCodeOf(error) !== 'CONCURRENT_TRANSACTIONS') throw error;
    }
    await sleep(BUSY_DELAY_MS);
  }
}

/** Creates the client for the `producer` option. Idempotent and transactional producers are described in KIP-98. */
export function connectProducer(
  context: Pick<ClientContext, 'host' | 'port' | 'nodes' | 'options'>,
  transactionalId: string,
): Connection<Producer> {
  const { producer } = context.options as KafkaOptions;
  return connect(context, context.nodes, {
    idempotent: producer === 'idempotent' || producer === 'transactional',
    // The library has one setting for the produce timeout and the transaction timeout.
    ...(producer === 'transactional' && { transactionalId, timeout: TRANSACTION_TIMEOUT_MS }),
  });
}

/** Begins a transaction. On a new client this bumps the producer epoch, which aborts any transaction left open. */
export const beginTransaction = (client: Producer): ReturnType<Producer['beginTransaction']> =>
  whenIdle(async () => {
    // A failed attempt leaves its transaction object behind.
    await client.transaction?.cancel();
    return client.beginTransaction();
  });

/** Returns a function that sends one record and returns its offset. It throws `Refused` if no consumer may ever see the record. */
export function createSender(
  connection: Connection<Producer>,
  { producer, acks }: KafkaOptions,
): (topic: string, value: string, signal: AbortSignal) => Promise<number> {
  // With acks=all, a leader appends the record before it waits for its followers, and may lose leadership while it waits.
  const definiteErrors =
    acks === 'all' ? ['NOT_ENOUGH_REPLICAS'] : ['UNKNOWN_TOPIC_OR_PARTITION', 'NOT_LEADER_OR_FOLLOWER'];
  const isDefinite = (error: unknown): boolean => definiteErrors.includes(errorCodeOf(error) ?? '');
  let transactionCount = 0;

  async function produce(client: Producer, topic: string, value: string): Promise<number> {
    const messages = [{ topic, partition: 0, value: Buffer.from(value) }];
    const send = () => (client.transaction ?? client).send({ messages, acks: acks === 'all' ? -1 : 1 });
    const { offsets } = await withLeader(client, topic, () => whenIdle(send)).catch(
      refuse('The leader rejected the record', isDefinite),
    );
    return Number(offsets?.[0]?.offset);
  }

  async function produceInTransaction(client: Producer, topic: string, value: string): Promise<number> {
    const shouldAbort = ++transactionCount % ABORT_INTERVAL === 0;
    let offset: number;
    try {
      const transaction = await beginTransaction(client);
      offset = await produce(client, topic, value);
      if (shouldAbort) await transaction.abort();
    } catch (error) {
      // Otherwise the next commit would include this record.
      await connection.close();
      throw new Refused('Not committed', { cause: innermost(error) });
    }
    if (shouldAbort) throw new Refused('Aborted deliberately');
    await client.transaction?.commit();
    return offset;
  }

  return async (topic, value, signal) => {
    const client = await connection.open();
    if (producer === 'once') return produce(client, topic, value);
    if (producer === 'transactional') return produceInTransaction(client, topic, value);
    if (producer === 'idempotent' && client.producerId === undefined)
      await client.initIdempotentProducer({}).catch(refuse('No producer ID'));
    return retrying(() => produce(client, topic, value), signal);
  };
}
