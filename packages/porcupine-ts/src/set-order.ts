import { againstTime } from './forced-order.js';
import type { Decision, Scalar } from './model.js';
import type { GrowOnlySetInput } from './inputs.js';
import type { TimedOperation } from './operation.js';

const METHOD = 'set-order';

const violated = (...conflict: number[]): Decision => ({ linearizable: false, method: METHOD, conflict });

/**
 * Decides a grow-only set whose elements are added once each, and which is read as a whole. Of any two reads, one must
 * return all elements of the other. This orders the reads, and places each element between the last read without it and
 * the first one with it. That order is then compared with time. Except for sorting, this is linear in the length of the
 * reads.
 *
 * Returns undefined if an element is added twice.
 */
export function decideSetOrder<Value extends Scalar>(
  operations: readonly TimedOperation<GrowOnlySetInput<Value>, readonly Value[] | null>[],
): Decision | undefined {
  const adders = new Map<Value, number>();
  const reads: { readonly at: number; readonly values: ReadonlySet<Value> }[] = [];
  for (const [index, { input, output, outcome }] of operations.entries()) {
    if (input.f === 'add') {
      if (adders.has(input.value)) return undefined;
      adders.set(input.value, index);
    } else if (outcome === 'ok' && output) reads.push({ at: index, values: new Set(output) });
  }
  reads.sort((a, b) => a.values.size - b.values.size);
  const ranks = new Int32Array(operations.length).fill(-1);
  let rank = 0;
  let before: (typeof reads)[number] | undefined;
  for (const read of reads) {
    const { at, values } = read;
    if (!before || values.size > before.values.size) rank += 2;
    for (const value of before?.values ?? [])
      if (!values.has(value)) return violated((before as typeof read).at, at);
    for (const value of values) {
      if (before?.values.has(value)) continue;
      const adder = adders.get(value);
      if (adder === undefined) return violated(at);
      ranks[adder] = rank - 1;
    }
    ranks[at] = rank;
    before = read;
  }
  for (const index of adders.values()) {
    if ((ranks[index] as number) < 0 && operations[index]?.outcome === 'ok') ranks[index] = rank + 1;
  }
  const conflict = againstTime(operations, ranks);
  if (!conflict) return { linearizable: true, method: METHOD };
  const [early, late] = conflict.map((index) => ranks[index] as number) as [number, number];
  // Two adds are ordered by a read that has one of the elements but not the other.
  const between = reads.find(({ at }) => late < (ranks[at] as number) && (ranks[at] as number) < early);
  const isByAdds = conflict.every((index) => operations[index]?.input.f === 'add');
  return isByAdds && between ? violated(...conflict, between.at) : violated(...conflict);
}
