/** A window of time with quantiles of the durations that ended in it, all in nanoseconds. */
export interface WindowQuantiles {
  readonly from: number;
  readonly to: number;
  /** The quantile for each share that was asked for. */
  readonly ns: readonly number[];
}

/** Minimum number of durations in a window; windows with fewer are left out. */
const FEWEST = 5;

/**
 * Computes quantiles of durations for windows of equal length. A quantile is the smallest duration that is at least as
 * long as the given share of them. Windows with fewer than five durations are left out.
 * @param ends times at which the operations ended; `ns` holds their durations, both in nanoseconds
 */
export function quantilesOver(
  { ends, ns }: { readonly ends: readonly number[]; readonly ns: readonly number[] },
  endedAt: number,
  windows: number,
  shares: readonly number[],
): WindowQuantiles[] {
  const length = endedAt / windows;
  const inWindow = Array.from({ length: windows }, (): number[] => []);
  for (const [index, end] of ends.entries()) {
    inWindow[Math.min(windows - 1, Math.floor(end / length))]?.push(ns[index] as number);
  }
  return inWindow.flatMap((durations, window): WindowQuantiles[] => {
    if (durations.length < FEWEST) return [];
    const sorted = Float64Array.from(durations).sort();
    const quantile = (share: number): number => sorted[Math.ceil(share * sorted.length) - 1] as number;
    return [{ from: window * length, to: (window + 1) * length, ns: shares.map(quantile) }];
  });
}
