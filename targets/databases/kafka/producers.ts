import { Refused } from 'splitbrain';
import { retrying } from '../retrying.js';
import type { Brokers } from './brokers.js';
import type { KafkaOptions } from './options.js';
import { errorFor } from './outcome.js';
import type { Broker } from './protocol/broker.js';
import {
  beginTransaction,
  endTransaction,
  findCoordinator,
  initProducer,
} from './protocol/producer-requests.js';
import { type Identity, type Stamp, UNSTAMPED } from './protocol/records.js';
import { produce } from './protocol/requests.js';

/** Sends a message and returns its offset. Throws `Refused` if no consumer may ever get it. */
export type Producer = (topic: string, message: string, signal: AbortSignal) => Promise<number>;

/** Sends a message to the topic's leader once, and returns its offset. */
type Attempt = (topic: string, message: string, stamp: Stamp) => Promise<number>;

/** One in this many transactions is aborted on purpose. */
const ABORT_ONE_IN = 5;

/**
 * Creates the producer that the options name.
 * @param name a name that no other producer has
 */
export function createProducer(brokers: Brokers, { producer, acks }: KafkaOptions, name: string): Producer {
  const attempt: Attempt = async (topic, message, stamp) => {
    try {
      return await brokers.atLeader(topic, (leader) =>
        produce(leader, topic, message, acks === 'all' ? -1 : 1, stamp),
      );
    } catch (error) {
      throw errorFor(error, acks);
    }
  };
  switch (producer) {
    case 'once':
      return (topic, message) => attempt(topic, message, UNSTAMPED);
    case 'retrying':
      return (topic, message, signal) => retrying(() => attempt(topic, message, UNSTAMPED), signal);
    case 'idempotent':
      return idempotent(brokers, attempt);
    case 'transactional':
      return transactional(brokers, attempt, name);
  }
}

/** Returns a producer that repeats a message under the same number, so that leaders keep it once (KIP-98). */
function idempotent(brokers: Brokers, attempt: Attempt): Producer {
  let identity: Identity | undefined;
  const sequences = new Map<string, number>();
  return async (topic, message, signal) => {
    try {
      identity ??= await initProducer(await brokers.own(), null);
    } catch (error) {
      throw new Refused('The producer got no id', { cause: error });
    }
    const stamp = { ...identity, sequence: sequences.get(topic) ?? 0 };
    const offset = await retrying(() => attempt(topic, message, stamp), signal);
    sequences.set(topic, stamp.sequence + 1);
    return offset;
  };
}

/** The state of a transactional producer, from one error to the next. */
interface Epoch {
  readonly coordinator: Broker;
  readonly identity: Identity;
  /** Number of the next message, by topic. */
  readonly sequences: Map<string, number>;
}

/** Returns a producer that sends each message in a transaction of its own, and aborts some of them (KIP-98). */
function transactional(brokers: Brokers, attempt: Attempt, name: string): Producer {
  let epoch: Epoch | undefined;
  let count = 0;

  async function nextEpoch(): Promise<Epoch> {
    const coordinator = await brokers.numbered(await findCoordinator(await brokers.own(), name));
    return { coordinator, identity: await initProducer(coordinator, name), sequences: new Map() };
  }

  return async (topic, message) => {
    const isAborted = ++count % ABORT_ONE_IN === 0;
    let offset: number;
    try {
      const { coordinator, identity, sequences } = (epoch ??= await nextEpoch());
      const sequence = sequences.get(topic) ?? 0;
      await beginTransaction(coordinator, identity, topic);
      offset = await attempt(topic, message, { ...identity, sequence });
      sequences.set(topic, sequence + 1);
      if (isAborted) await endTransaction(coordinator, identity, 'abort');
    } catch (error) {
      // The next epoch aborts the open transaction, which the next commit would otherwise take along.
      epoch = undefined;
      throw new Refused('Not committed', { cause: error });
    }
    if (isAborted) throw new Refused('Aborted on purpose');
    await endTransaction(epoch.coordinator, epoch.identity, 'commit');
    return offset;
  };
}
