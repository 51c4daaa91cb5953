import type { Broker } from './broker.js';
import type { Decoder } from './decoder.js';
import { bytes, int32, int64, int8, int16, list, text } from './encode.js';
import { batchOf, type Stamp, unpack, type Unpacked } from './records.js';

/** Milliseconds that a leader waits for its followers to have a message. */
const REPLICATED_WITHIN_MS = 900;

/** Most bytes in the answer of a poll. */
const MAX_BYTES = 10_000_000;

/** An error that a node reports, by its number in Kafka's protocol. */
export class KafkaError extends Error {
  override readonly name = 'KafkaError';
  readonly code: number;

  constructor(code: number) {
    super(`Kafka's error ${code}`);
    this.code = code;
  }
}

/**
 * Checks the error code of an answer.
 * @throws KafkaError unless it stands for success
 */
export function requireSuccess(code: number): void {
  if (code !== 0) throw new KafkaError(code);
}

/** The nodes that a node knows to be alive, and the leader of a topic. */
export interface Metadata {
  readonly alive: readonly number[];
  /** Number of the topic's leader; undefined if it has none, or if no topic was asked about. */
  readonly leader: number | undefined;
}

/** Asks a node for what it knows. A topic that does not exist yet is created. */
export async function metadata(broker: Broker, topic?: string): Promise<Metadata> {
  const topics = topic === undefined ? [] : [text(topic)];
  const answer = await broker.ask({
    kind: 3,
    version: 4,
    content: Buffer.concat([list(...topics), int8(1)]),
  });
  answer.int32();
  const alive = answer.list(() => {
    const id = answer.int32();
    answer.text();
    answer.int32();
    answer.text();
    return id;
  });
  answer.text();
  answer.int32();
  const [leader] = answer.list(() => {
    answer.int16();
    answer.text();
    answer.int8();
    const [partition] = answer.list(() => {
      answer.int16();
      answer.int32();
      const id = answer.int32();
      answer.list(() => answer.int32());
      answer.list(() => answer.int32());
      return id;
    });
    return partition;
  });
  return { alive, leader: leader === -1 ? undefined : leader };
}

/** Reads the answer for the only partition of the only topic. */
export function onlyPartition<Answer>(answer: Decoder, read: () => Answer): Answer {
  const [[found] = []] = answer.list(() => {
    answer.text();
    return answer.list(() => {
      answer.int32();
      requireSuccess(answer.int16());
      return read();
    });
  });
  if (found === undefined) throw new Error('The answer does not name the topic.');
  return found;
}

/**
 * Sends a message to a topic's leader, and returns its offset.
 * @param acks 1 if the leader's log suffices, -1 if all replicas in sync must have it
 * @throws KafkaError
 */
export async function produce(
  broker: Broker,
  topic: string,
  message: string,
  acks: 1 | -1,
  stamp: Stamp,
): Promise<number> {
  const partition = Buffer.concat([int32(0), bytes(batchOf(message, Date.now(), stamp))]);
  const content = Buffer.concat([
    ...[text(stamp.transactionalId), int16(acks), int32(REPLICATED_WITHIN_MS)],
    list(Buffer.concat([text(topic), list(partition)])),
  ]);
  const answer = await broker.ask({ kind: 0, version: 3, content });
  return onlyPartition(answer, () => {
    const offset = answer.int64();
    answer.int64();
    return offset;
  });
}

/** Messages of a topic, and the offset up to which the leader shows them. */
export interface Fetched extends Unpacked {
  readonly end: number;
}

/**
 * Asks a topic's leader for the messages from an offset on.
 * @param onlyCommitted true to leave out messages of transactions that are open or were aborted
 * @throws KafkaError
 */
export async function fetch(
  broker: Broker,
  topic: string,
  from: number,
  onlyCommitted: boolean,
): Promise<Fetched> {
  const partition = Buffer.concat([int32(0), int64(from), int32(MAX_BYTES)]);
  const content = Buffer.concat([
    // As a consumer, without waiting for more.
    ...[int32(-1), int32(0), int32(0), int32(MAX_BYTES), int8(onlyCommitted ? 1 : 0)],
    list(Buffer.concat([text(topic), list(partition)])),
  ]);
  const answer = await broker.ask({ kind: 1, version: 4, content });
  answer.int32();
  return onlyPartition(answer, () => {
    const end = answer.int64();
    answer.int64();
    const aborted = answer.list(() => ({ producerId: answer.int64(), from: answer.int64() }));
    const { messages, next } = unpack(answer.take(Math.max(0, answer.int32())), aborted);
    // A batch may begin before the offset that was asked for.
    return { end, next, messages: messages.filter(([offset]) => offset >= from) };
  });
}
