/** The quantiles that latency charts show. */
export const LATENCY_QUANTILES = [0.5, 0.95, 0.99] as const;

/** Minimum number of samples in a window. Windows with fewer are omitted. */
const MIN_SAMPLES = 5;

/** The latency quantiles of the operations that completed in a window of time, all in nanoseconds. */
export interface WindowQuantiles {
  readonly from: number;
  readonly to: number;
  readonly ns: readonly number[];
}

/** Returns a quantile of sorted values by the nearest-rank method. */
export const quantileOf = (sorted: Float64Array, fraction: number): number =>
  sorted[Math.ceil(fraction * sorted.length) - 1] as number;

/**
 * Divides a run into windows of equal length and computes the latency quantiles of each.
 * @param samples the completion time and latency of each operation, in nanoseconds
 */
export function quantilesOver(
  samples: { readonly ends: readonly number[] | Float64Array; readonly ns: ArrayLike<number> },
  endedAt: number,
  windows: number,
  fractions: readonly number[],
): WindowQuantiles[] {
  const length = endedAt / windows;
  const buckets = Array.from({ length: windows }, (): number[] => []);
  for (const [index, end] of samples.ends.entries()) {
    buckets[Math.min(windows - 1, Math.floor(end / length))]?.push(samples.ns[index] as number);
  }
  return buckets.flatMap((latencies, window) => {
    if (latencies.length < MIN_SAMPLES) return [];
    const sorted = Float64Array.from(latencies).sort();
    return {
      from: window * length,
      to: (window + 1) * length,
      ns: fractions.map((fraction) => quantileOf(sorted, fraction)),
    };
  });
}
