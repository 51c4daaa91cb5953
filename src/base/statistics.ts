// Percentiles of durations.

/**
 * Returns a function that computes nearest-rank percentiles in milliseconds.
 * @param ns a nonempty list of durations in nanoseconds
 */
export function percentilesMs(ns: readonly number[]): (percent: number) => number {
  const sorted = Float64Array.from(ns).sort();
  return (percent) => (sorted[Math.max(0, Math.ceil((percent / 100) * sorted.length) - 1)] as number) / 1e6;
}

/** Percentiles of durations, in milliseconds. */
export type Latencies = Readonly<Record<'p50' | 'p95' | 'p99' | 'max', number>>;

/** Summarizes durations in nanoseconds. Returns null if there are none. */
export function latenciesOf(ns: readonly number[]): Latencies | null {
  if (ns.length === 0) return null;
  const percentile = percentilesMs(ns);
  return { p50: percentile(50), p95: percentile(95), p99: percentile(99), max: percentile(100) };
}
