import type { TimedOperation } from './operation.js';

/**
 * Finds a read of the whole object that shows a value more often than it can have been added by then, for objects to
 * which values are only added. Values may be added repeatedly. Finding none proves nothing.
 *
 * @param addedBy returns the value that an operation adds; undefined for a read
 * @param shownBy returns the values that a read answered
 * @returns the position of the read
 */
export function impossibleContent<Input, Output>(
  operations: readonly TimedOperation<Input, Output>[],
  addedBy: (input: Input) => unknown,
  shownBy: (output: Output) => Iterable<unknown>,
): readonly number[] | undefined {
  const calls = new Map<unknown, number[]>();
  for (const { input, call } of operations) {
    const value = addedBy(input);
    if (value === undefined) continue;
    const known = calls.get(value);
    if (known) known.push(call);
    else calls.set(value, [call]);
  }
  for (const times of calls.values()) times.sort((a, b) => a - b);
  for (const [index, { input, output, outcome, return: end }] of operations.entries()) {
    if (outcome !== 'ok' || !output || addedBy(input) !== undefined) continue;
    const seen = new Map<unknown, number>();
    for (const value of shownBy(output)) {
      const before = seen.get(value) ?? 0;
      const call = calls.get(value)?.[before] ?? Infinity;
      if (call > (end as number)) return [index];
      seen.set(value, before + 1);
    }
  }
  return undefined;
}
