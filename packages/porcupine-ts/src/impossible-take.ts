import type { TimedOperation } from './operation.js';

/**
 * Finds values that were taken from a container more often than they can have been put into it by then. Values may be
 * put repeatedly. Finding none proves nothing.
 *
 * @param putOf returns the value that an operation puts; undefined for a take
 * @returns positions of the takes of one value that are too many: mostly one or two
 */
export function impossibleTake<Input, Value>(
  operations: readonly TimedOperation<Input, Value | null>[],
  putOf: (input: Input) => Value | undefined,
): readonly number[] | undefined {
  const calls = new Map<unknown, number[]>();
  const takes = new Map<unknown, number[]>();
  for (const [index, { input, output, outcome, call }] of operations.entries()) {
    const put = putOf(input);
    if (put !== undefined) add(calls, put, call);
    else if (outcome === 'ok' && output !== null && output !== undefined) add(takes, output, index);
  }
  const endOf = (index: number): number => (operations[index] as { readonly return: number }).return;
  for (const [value, taken] of takes) {
    const put = (calls.get(value) ?? []).sort((a, b) => a - b);
    taken.sort((a, b) => endOf(a) - endOf(b) || a - b);
    const tooEarly = taken.findIndex((at, place) => endOf(at) < (put[place] ?? Infinity));
    if (tooEarly >= 0) return taken.slice(0, tooEarly + 1);
  }
  return undefined;
}

function add<Item>(to: Map<unknown, Item[]>, value: unknown, item: Item): void {
  const items = to.get(value);
  if (items) items.push(item);
  else to.set(value, [item]);
}
