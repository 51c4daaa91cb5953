import type { ConsumerEvents, Value } from './event.js';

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
