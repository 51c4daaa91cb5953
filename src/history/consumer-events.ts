import type { Value } from './event.js';

/** What happened to a log's consumer during an operation, besides the operation's result. */
export interface ConsumerEvents {
  /** True if an assignment rewinds the consumer to the beginning of its logs. */
  readonly seeksToBeginning?: true;
  /** Keys of the logs that a rebalance assigned or revoked. */
  readonly rebalanced?: readonly Value[];
}

/** Reads `seek-to-beginning?` and `rebalance-log`, as Jepsen's Kafka workload records them; undefined without both. */
export function readConsumerEvents(fields: { readonly [name: string]: unknown }): ConsumerEvents | undefined {
  const seeks = fields['seek-to-beginning?'] === true;
  const log = fields['rebalance-log'];
  if (!Array.isArray(log)) return seeks ? { seeksToBeginning: true } : undefined;
  const rebalanced = (log as readonly ({ readonly keys?: Value } | null)[]).flatMap((event) =>
    Array.isArray(event?.keys) ? (event.keys as readonly Value[]) : [],
  );
  return { ...(seeks && { seeksToBeginning: true }), rebalanced };
}

/** Returns the fields from which `readConsumerEvents` reads these events. */
export const consumerFields = ({ seeksToBeginning, rebalanced }: ConsumerEvents): Record<string, Value> => ({
  ...(seeksToBeginning && { 'seek-to-beginning?': true }),
  ...(rebalanced && { 'rebalance-log': [{ keys: rebalanced }] }),
});
