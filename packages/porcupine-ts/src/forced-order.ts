import type { TimedOperation } from './operation.js';

/**
 * Returns two operations whose forced order contradicts time: one has the greater rank, but had returned before the
 * other was called. If answers determine the order of operations except for ties, no other contradiction is possible,
 * because equal ranks can be ordered by time.
 *
 * @param ranks ranks by position; operations with negative ones are left out
 */
export function againstTime(
  operations: readonly TimedOperation<unknown, unknown>[],
  ranks: Int32Array,
): [number, number] | undefined {
  const ranked = Int32Array.from(operations.keys())
    .filter((index) => (ranks[index] as number) >= 0)
    .sort((a, b) => (ranks[b] as number) - (ranks[a] as number));
  // Of the operations with a greater rank than the current one, the one that returned first.
  let [first, firstEnd] = [-1, Infinity];
  for (let start = 0; start < ranked.length;) {
    const rank = ranks[ranked[start] as number];
    let end = start;
    for (; end < ranked.length && ranks[ranked[end] as number] === rank; end++) {
      const index = ranked[end] as number;
      if (firstEnd < (operations[index] as { readonly call: number }).call) return [first, index];
    }
    for (; start < end; start++) {
      const index = ranked[start] as number;
      const { outcome, return: returned } = operations[index] as TimedOperation<unknown, unknown>;
      if (outcome === 'ok' && (returned as number) < firstEnd)
        [first, firstEnd] = [index, returned as number];
    }
  }
  return undefined;
}
