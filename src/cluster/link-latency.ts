/** Latency in milliseconds that a slow link multiplies. A link without faults adds none. */
const LATENCY_MS = 1;

/** Maximum latency that a slow link has because of that, in milliseconds. */
const LONGEST_LATENCY_MS = 1_000;

/** Limits of the milliseconds that a link adds to the time of what is sent on it. */
export interface LinkLatency {
  readonly leastMs: number;
  readonly mostMs: number;
}

/**
 * Returns the latency of a link between nodes on this machine. A slow one varies by half of its mean.
 * @param latencyFactor factor by which latencies grow; 1 for a sound link
 * @param distanceMs milliseconds that a message takes because of the link's length
 */
export function linkLatency(latencyFactor: number, distanceMs: number): LinkLatency {
  const mean = latencyFactor > 1 ? (LATENCY_MS + distanceMs) * latencyFactor : 0;
  const within = (ms: number): number => Math.max(distanceMs, Math.min(LONGEST_LATENCY_MS, ms));
  return { leastMs: within(mean / 2), mostMs: within(mean * 1.5) };
}
