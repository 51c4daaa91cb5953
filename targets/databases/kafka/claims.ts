import type { Claim } from 'splitbrain';
import type { KafkaOptions } from './options.js';

/** Returns the guarantees that Kafka promises with these options. */
export function claims(
  { acks, minInSync, uncleanElection, producer, isolation }: KafkaOptions,
  nodeCount: number,
): readonly Claim[] {
  // The claims follow "Message Delivery Semantics" in Kafka's documentation. Uncommitted reads return aborted messages.
  if (producer === 'transactional' && isolation === 'read-uncommitted') return [];
  const mayLose = nodeCount > 1 && (acks === 'leader' || minInSync === 1 || uncleanElection);
  if (mayLose) {
    return producer === 'once' ? [{ guarantee: 'at-most-once', because: 'the producer never retries' }] : [];
  }
  const because = 'an acknowledged message is on all replicas in sync, of which one becomes the next leader';
  return [{ guarantee: producer === 'retrying' ? 'at-least-once' : 'offset-log', because }];
}
