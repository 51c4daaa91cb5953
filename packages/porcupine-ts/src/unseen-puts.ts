import type { TimedOperation } from './operation.js';

/**
 * Returns positions of the puts of unknown outcome whose values no operation certainly took. Leaving one out makes a
 * container emptier, and keeps the order in which other values were taken. A take of unknown outcome that took its
 * value need not have happened.
 *
 * @param putOf returns the value that an operation puts; undefined for a take
 */
export function unseenPuts<Input, Value>(
  operations: readonly TimedOperation<Input, Value | null>[],
  putOf: (input: Input) => Value | undefined,
): number[] {
  const taken = new Set<unknown>();
  for (const { input, output, outcome } of operations)
    if (outcome === 'ok' && putOf(input) === undefined) taken.add(output);
  const positions: number[] = [];
  for (const [index, { input, outcome }] of operations.entries()) {
    const value = putOf(input);
    if (outcome === 'info' && value !== undefined && !taken.has(value)) positions.push(index);
  }
  return positions;
}
