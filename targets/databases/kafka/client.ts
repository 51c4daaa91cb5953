import { type OpenClient, Refused, type ServerContext, type Value } from 'splitbrain';
import { Brokers, connect } from './brokers.js';
import type { KafkaOptions } from './options.js';
import { createProducer } from './producers.js';
import { findCoordinator, initProducer } from './protocol/producer-requests.js';
import type { Message } from './protocol/records.js';
import { fetch, metadata } from './protocol/requests.js';

/** The messages of a topic from an offset on, as a history has them. */
interface Polled {
  readonly from: number;
  readonly messages: readonly (readonly [offset: number, message: Value])[];
}

/** Returns whether a node knows that all nodes are alive, and that all topics have a leader. It creates those that are missing. */
export async function isJoined({ nodes, keys, options, ...at }: ServerContext): Promise<boolean> {
  const connection = connect(at);
  try {
    const broker = await connection.open();
    const { alive } = await metadata(broker);
    // A topic gets no more replicas than there are nodes at that time.
    if (alive.length < nodes.length) return false;
    for (const key of keys) if ((await metadata(broker, key)).leader === undefined) return false;
    // A node gets ready for such producers when the first one asks.
    const { producer } = options as KafkaOptions;
    if (producer === 'idempotent' || producer === 'transactional') await initProducer(broker, null);
    if (producer === 'transactional') await findCoordinator(broker, at.id);
    return true;
  } finally {
    await connection.close();
  }
}

/** Opens the client of a process, which speaks to the leader of each topic. */
export const openClient: OpenClient = (place) => {
  const options = place.options as KafkaOptions;
  const brokers = new Brokers(place, place.nodes);
  const send = createProducer(brokers, options, `${place.process}-at-${place.node}`);
  const onlyCommitted = options.isolation === 'read-committed';
  /** Offsets from which topics are polled next. */
  const next = new Map<string, number>();

  /**
   * Returns all messages of a topic from an offset on.
   * @throws Error if a final poll is held up by an open transaction, because an empty result would mean the end of the log
   */
  async function readFrom(topic: string, from: number, isFinal: boolean): Promise<Polled> {
    const messages: Message[] = [];
    for (let at = from, end = Infinity; at < end;) {
      const fetched = await brokers.atLeader(topic, (leader) => fetch(leader, topic, at, onlyCommitted));
      if (fetched.next === undefined && isFinal && at < fetched.end)
        throw new Error(`Offsets ${at} to ${fetched.end - 1} of ${topic} are not readable yet.`);
      if (fetched.next === undefined) break;
      messages.push(...fetched.messages);
      [at, end] = [fetched.next, fetched.end];
    }
    return { from, messages: messages.map(([offset, text]) => [offset, JSON.parse(text) as Value]) };
  }

  return {
    send: (topic, value, { signal }) => send(topic, JSON.stringify(value), signal),
    /** Polls several topics, or one in the final phase, from where this client stopped. */
    async poll(topic, value) {
      const wanted = topic === undefined ? (value as readonly string[]) : [topic];
      try {
        const polled = await Promise.all(
          wanted.map(
            async (one) => [one, await readFrom(one, next.get(one) ?? 0, topic !== undefined)] as const,
          ),
        );
        for (const [one, { from, messages }] of polled) next.set(one, (messages.at(-1)?.[0] ?? from - 1) + 1);
        return Object.fromEntries(polled);
      } catch (error) {
        // Polls change nothing.
        throw new Refused('Not polled', { cause: error });
      }
    },
    close: () => brokers.close(),
  };
};
