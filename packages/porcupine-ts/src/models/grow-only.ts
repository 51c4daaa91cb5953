// Models of grow-only sets and append-only logs that are read as a whole. If values are unique, the reads determine
// the order of all operations up to ties, and that order is then compared with real time.

import { appendTo, indexesWhere, pick } from '../core/arrays.js';
import { jsonText, outputText } from '../core/format.js';
import {
  type Decision,
  type Model,
  type Operations,
  returnTime,
  type Scalar,
  type TimedOperation,
  UNKNOWN,
  violation,
} from '../core/model.js';

/** Operations of a grow-only set. An `add` returns `null`, and a `read` returns all elements in any order. */
export type GrowOnlySetInput<Value> = { readonly f: 'add'; readonly value: Value } | { readonly f: 'read' };

/** Returns a model of a grow-only set. */
export function growOnlySet<Value extends Scalar>(): Model<
  ReadonlySet<Value>,
  GrowOnlySetInput<Value>,
  readonly Value[] | null
> {
  return {
    name: 'grow-only set',
    init: () => new Set(),
    step(state, input, output) {
      if (input.f === 'add') return [state.has(input.value) ? state : new Set([...state, input.value])];
      if (output === UNKNOWN || output === null) return [state];
      const read = new Set(output);
      return read.size === state.size && output.every((value) => state.has(value)) ? [state] : [];
    },
    readOnly: ({ f }) => f === 'read',
    decide: decideSetOrder,
    refute: (operations) => impossibleContent(operations, (output) => new Set(output)),
    unobserved: unobservedAdds,
    describeOperation: (input, output) =>
      input.f === 'add'
        ? `add ${String(input.value)}`
        : `read → ${output === UNKNOWN ? '?' : describeSet(output ?? [])}`,
    describeState: (state) => describeSet([...state]),
  };
}

/** An input that either adds a value or reads. */
type AddOrRead = { readonly f: 'add' | 'append'; readonly value: unknown } | { readonly f: 'read' };

/** Returns the indeterminate additions whose values no read returned. */
function unobservedAdds(operations: Operations<AddOrRead>): number[] {
  const observed = new Set<unknown>();
  for (const { output, outcome } of operations) {
    if (outcome === 'ok' && Array.isArray(output)) for (const value of output) observed.add(value);
  }
  return indexesWhere(
    operations,
    ({ input, outcome }) => outcome === 'info' && input.f !== 'read' && !observed.has(input.value),
  );
}

const describeSet = (values: readonly Scalar[]): string => `{${values.map(String).sort().join(', ')}}`;

/**
 * Operations of a log. An `append` returns the zero-based position of the entry, or `null` if the system does not report
 * it. A `read` returns the entries from position `from`, by default 0.
 */
export type AppendLogInput<Value> =
  | { readonly f: 'append'; readonly value: Value }
  | { readonly f: 'read'; readonly from?: number };

/** Returns a model of an append-only log, or of a list-append register. */
export function appendLog<Value extends Scalar>(): Model<
  readonly Value[],
  AppendLogInput<Value>,
  readonly Value[] | number | null
> {
  return {
    name: 'append log',
    init: () => [],
    step(state, input, output) {
      if (input.f === 'append') {
        return output === UNKNOWN || output === null || output === state.length
          ? [[...state, input.value]]
          : [];
      }
      if (output === UNKNOWN) return [state];
      const from = input.from ?? 0;
      const read = output as readonly Value[];
      const fits = read.length === Math.max(0, state.length - from);
      return fits && read.every((value, index) => value === state[from + index]) ? [state] : [];
    },
    readOnly: ({ f }) => f === 'read',
    decide: decideLogOrder,
    refute: (operations) => impossibleContent(operations, (output) => output as readonly Value[]),
    unobserved(operations) {
      // A position proves that earlier entries exist, without identifying them.
      const hasPositions = operations.some(
        ({ input, output, outcome }) =>
          outcome === 'ok' && (input.f === 'append' ? typeof output === 'number' : (input.from ?? 0) > 0),
      );
      return hasPositions ? [] : unobservedAdds(operations);
    },
    describeOperation(input, output) {
      const result = outputText(output, jsonText);
      if (input.f === 'append')
        return `append ${String(input.value)}${output === null ? '' : ` → ${result}`}`;
      return `read${input.from === undefined ? '' : ` from ${input.from}`} → ${result}`;
    },
    describeState: (state) => `[${state.map(String).join(', ')}]`,
  };
}

/** Finds a read that returns a value more times than it could have been added by then. Finding none proves nothing. */
function impossibleContent<Output>(
  operations: Operations<AddOrRead, Output>,
  elementsOf: (output: Output) => Iterable<unknown>,
): readonly number[] | undefined {
  const calls = new Map<unknown, number[]>();
  for (const { input, call } of operations) if (input.f !== 'read') appendTo(calls, input.value, call);
  for (const times of calls.values()) times.sort((a, b) => a - b);
  for (const [index, { input, output, outcome, return: end }] of operations.entries()) {
    if (outcome !== 'ok' || !output || input.f !== 'read') continue;
    const seen = new Map<unknown, number>();
    for (const value of elementsOf(output)) {
      const before = seen.get(value) ?? 0;
      const call = calls.get(value)?.[before] ?? Infinity;
      if (call > (end as number)) return [index];
      seen.set(value, before + 1);
    }
  }
  return undefined;
}

/**
 * Decides a grow-only set with unique elements. The reads must form a chain under inclusion, and each addition falls
 * between the last read without its element and the first one with it. Apart from sorting, this is linear in the size
 * of the reads. Returns undefined if an element is added twice.
 */
export function decideSetOrder<Value extends Scalar>(
  operations: Operations<GrowOnlySetInput<Value>, readonly Value[] | null>,
): Decision | undefined {
  const violated = (...conflict: number[]): Decision => violation('set-order', conflict);
  const adders = new Map<Value, number>();
  const reads: { readonly index: number; readonly values: ReadonlySet<Value> }[] = [];
  for (const [index, { input, output, outcome }] of operations.entries()) {
    if (input.f === 'add') {
      if (adders.has(input.value)) return undefined;
      adders.set(input.value, index);
    } else if (outcome === 'ok' && output) reads.push({ index, values: new Set(output) });
  }
  reads.sort((a, b) => a.values.size - b.values.size);
  const ranks = new Int32Array(operations.length).fill(-1);
  let rank = 0;
  let before: (typeof reads)[number] | undefined;
  for (const read of reads) {
    const { index, values } = read;
    if (!before || values.size > before.values.size) rank += 2;
    for (const value of before?.values ?? [])
      if (!values.has(value)) return violated((before as typeof read).index, index);
    for (const value of values) {
      if (before?.values.has(value)) continue;
      const adder = adders.get(value);
      if (adder === undefined) return violated(index);
      ranks[adder] = rank - 1;
    }
    ranks[index] = rank;
    before = read;
  }
  for (const index of adders.values()) {
    if ((ranks[index] as number) < 0 && operations[index]?.outcome === 'ok') ranks[index] = rank + 1;
  }
  const conflict = realTimeConflict(operations, ranks);
  if (!conflict) return { linearizable: true, method: 'set-order' };
  const [early, late] = conflict.map((index) => ranks[index] as number) as [number, number];
  // Two additions are ordered by a read that contains only one of their elements.
  const between = reads.find(
    ({ index }) => late < (ranks[index] as number) && (ranks[index] as number) < early,
  );
  const isByAdds = conflict.every((index) => operations[index]?.input.f === 'add');
  return isByAdds && between ? violated(...conflict, between.index) : violated(...conflict);
}

type LogOperation<Value> = TimedOperation<AppendLogInput<Value>, readonly Value[] | number | null>;

/**
 * Decides a log with unique entries. The longest read orders them, and every other read must be a prefix of it. Apart
 * from sorting, this is linear in the size of the reads. Returns undefined if a value is appended twice, if a read
 * does not start at position 0, or if the positions of unread entries have gaps.
 */
function decideLogOrder<Value extends Scalar>(
  operations: readonly LogOperation<Value>[],
): Decision | undefined {
  const violated = (...conflict: number[]): Decision => violation('log-order', conflict);
  const appends = new Map<Value, number>();
  let longest = -1;
  let log: readonly Value[] = [];
  for (const [index, { input, output, outcome }] of operations.entries()) {
    if (input.f === 'append') {
      if (appends.has(input.value)) return undefined;
      appends.set(input.value, index);
    } else if (outcome === 'ok') {
      if (input.from !== undefined && input.from !== 0) return undefined;
      const read = output as readonly Value[];
      if (longest >= 0 && read.length <= log.length) continue;
      [longest, log] = [index, read];
    }
  }
  const ranks = new Int32Array(operations.length).fill(-1);
  for (const [position, value] of log.entries()) {
    const index = appends.get(value);
    if (index === undefined || (ranks[index] as number) >= 0) return violated(longest);
    ranks[index] = 2 * position + 1;
  }
  for (const [index, { input, output, outcome }] of operations.entries()) {
    if (input.f === 'append' || outcome !== 'ok') continue;
    const read = output as readonly Value[];
    if (read.some((value, position) => value !== log[position])) return violated(index, longest);
    ranks[index] = 2 * read.length;
  }
  const misplaced = operations.findIndex(({ output, outcome }, index) => {
    const rank = ranks[index] as number;
    return outcome === 'ok' && typeof output === 'number' && rank >= 0 && rank !== 2 * output + 1;
  });
  if (misplaced >= 0) return violated(misplaced, longest);
  if (!rankUnread(operations, log.length, ranks)) return undefined;
  const conflict = realTimeConflict(operations, ranks);
  return conflict ? violated(...conflict) : { linearizable: true, method: 'log-order' };
}

/**
 * Ranks completed appends that no read observed after all other operations: by their reported positions, or equally
 * if there are none. Returns false if the positions do not determine an order.
 */
function rankUnread(operations: readonly LogOperation<unknown>[], read: number, ranks: Int32Array): boolean {
  const unread = indexesWhere(
    operations,
    ({ input, outcome }, index) => input.f === 'append' && outcome === 'ok' && (ranks[index] as number) < 0,
  );
  const outputs = pick(operations, unread).map(({ output }) => output);
  const positions = outputs.filter((output) => typeof output === 'number').sort((a, b) => a - b);
  const hasGaps =
    positions.length < unread.length || positions.some((position, index) => position !== read + index);
  if (positions.length > 0 && hasGaps) return false;
  for (const [i, index] of unread.entries()) {
    const output = outputs[i];
    ranks[index] = 2 * (typeof output === 'number' ? output : read) + 1;
  }
  return true;
}

/**
 * Returns two operations whose ranks contradict real time: the one with the higher rank returned before the other was
 * called. Operations of equal rank can always be ordered by time, and those with a negative rank are ignored.
 */
function realTimeConflict(operations: Operations, ranks: Int32Array): [number, number] | undefined {
  const ranked = Int32Array.from(operations.keys())
    .filter((index) => (ranks[index] as number) >= 0)
    .sort((a, b) => (ranks[b] as number) - (ranks[a] as number));
  // The first operation to return among those with a higher rank.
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
      const returned = returnTime(operations[index] as TimedOperation<unknown, unknown>);
      if (returned < firstEnd) [first, firstEnd] = [index, returned];
    }
  }
  return undefined;
}
