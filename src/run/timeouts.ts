// Scales timeouts for clusters with high latency, where the defaults would expire without any fault.

import type { Cluster } from '../api/cluster.js';
import type { Plan } from '../api/plan.js';
import type { Target } from '../api/target.js';

/** The minimum number of round trips that a client waits. The default timeout of 1 s assumes round trips of 10 ms. */
const CLIENT_ROUND_TRIPS = 100;

/** The longest round trip for which the default timeouts of replicas suffice: a tenth of an election timeout. */
const MAX_ROUND_TRIP_MS = 30;

/** The maximum factor by which any timeout is scaled. */
const MAX_FACTOR = 10;

/** Measures the round-trip time of a real cluster, and returns it with a proportionate client timeout. */
export async function scaleClientTimeout(
  cluster: Pick<Cluster, 'roundTripMs'>,
  { operationTimeoutMs }: Pick<Plan, 'operationTimeoutMs'>,
): Promise<{ readonly roundTripMs?: number; readonly operationTimeoutMs: number }> {
  if (!cluster.roundTripMs) return { operationTimeoutMs };
  const roundTripMs = Number((await cluster.roundTripMs()).toFixed(3));
  const scaledMs = Math.min(Math.ceil(roundTripMs * CLIENT_ROUND_TRIPS), operationTimeoutMs * MAX_FACTOR);
  return { roundTripMs, operationTimeoutMs: Math.max(operationTimeoutMs, scaledMs) };
}

/**
 * Returns the target's timeout options and the quiescence period, scaled to a round-trip time. Returns undefined if the
 * nodes are fast enough, or if the plan overrides any of the timeouts, which are tuned to each other.
 */
export function scaleReplicaTimeouts(
  { timeouts = [], options }: Pick<Target, 'timeouts' | 'options'>,
  plan: Pick<Plan, 'nodes' | 'options' | 'quiescenceMs'>,
  roundTripMs = 0,
): { readonly timeouts: Readonly<Record<string, number>>; readonly quiescenceMs: number } | undefined {
  const factor = Math.min(roundTripMs / MAX_ROUND_TRIP_MS, MAX_FACTOR);
  if (factor <= 1 || timeouts.length === 0) return undefined;
  const defaults = options(plan.nodes.length).parse({});
  if (timeouts.some((name) => plan.options[name] !== defaults[name])) return undefined;
  return {
    timeouts: Object.fromEntries(timeouts.map((name) => [name, Math.ceil(Number(defaults[name]) * factor)])),
    quiescenceMs: Math.ceil(plan.quiescenceMs * factor),
  };
}
