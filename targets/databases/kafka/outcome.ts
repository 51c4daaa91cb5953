import { Refused } from 'splitbrain';
import type { KafkaOptions } from './options.js';
import { KafkaError } from './protocol/requests.js';

/** Numbers of errors in Kafka's protocol. */
const UNKNOWN_TOPIC = 3;
const NOT_LEADER = 6;
const NOT_ENOUGH_REPLICAS = 19;

/**
 * Returns the error for a message that was not acknowledged: `Refused` if it certainly is in no log. A leader that waits
 * for others has it already, and may stop being the leader meanwhile.
 */
export function errorFor(error: unknown, acks: KafkaOptions['acks']): unknown {
  const certain = acks === 'all' ? [NOT_ENOUGH_REPLICAS] : [UNKNOWN_TOPIC, NOT_LEADER];
  return error instanceof KafkaError && certain.includes(error.code)
    ? new Refused('The message was refused', { cause: error })
    : error;
}
