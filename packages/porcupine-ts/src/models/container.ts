// What queues and stacks have in common. "Put" means enqueue or push, and "take" means dequeue or pop. An item is
// definitely present from the return of its put to the call of its take.

import { appendTo, indexesWhere } from '../core/arrays.js';
import { outputText } from '../core/format.js';
import { type Model, type Operations, outputOf, UNKNOWN } from '../core/model.js';

/** The values that a container can hold. */
export type ContainerValue = string | number | bigint;

/** A put has a value, and a take has none. */
type PutOrTake = { readonly f: string; readonly value?: ContainerValue };
type ContainerOperations = Operations<PutOrTake, ContainerValue | null>;

/** Returns the parts of a model that are the same for all containers. */
export function container<Value extends ContainerValue>(): Omit<
  Model<readonly Value[], PutOrTake, Value | null>,
  'name' | 'step'
> {
  return {
    init: () => [],
    refute: impossibleTake,
    unobserved: unobservedPuts,
    values(input, output) {
      if (input.value !== undefined) return [input.value];
      // Takes of nothing count as operations on the value null.
      return output === UNKNOWN ? [] : [output];
    },
    describeOperation: ({ f, value }, output) =>
      value === undefined ? `${f} → ${outputText(output)}` : `${f} ${value}`,
    describeState: (state) => `[${state.join(', ')}]`,
  };
}

/** A value in a container, with the intervals in which its put and its take could have taken effect. */
export interface Item {
  /** Indexes of its operations. `take` is -1 if it was never taken. */
  readonly put: number;
  readonly take: number;
  readonly putFrom: number;
  /** `Infinity` if the outcome is unknown. */
  readonly putBy: number;
  /** `Infinity` if it was never taken. */
  readonly takeFrom: number;
  readonly takeBy: number;
}

/** A history of a container, grouped by item. */
export interface Contents {
  /** The items that were definitely put, in order of their puts. */
  readonly items: readonly Item[];
  /** Indexes of the takes that found the container empty. */
  readonly empty: readonly number[];
  /** Indexes of the takes with an unknown outcome. */
  readonly unknown: readonly number[];
}

/**
 * Matches puts with takes by value. A put with an unknown outcome counts only if its value was taken.
 * @returns the indexes of conflicting operations if a value was taken without a put, twice, or before its put, and
 *   undefined if a value is put twice
 */
export function contentsOf(operations: ContainerOperations): Contents | readonly number[] | undefined {
  const puts = new Map<ContainerValue, number>();
  for (let i = 0; i < operations.length; i++) {
    const { value } = (operations[i] as ContainerOperations[number]).input;
    if (value === undefined) continue;
    if (puts.has(value)) return undefined;
    puts.set(value, i);
  }
  const takes = new Map<number, number>();
  const empty: number[] = [];
  const unknown: number[] = [];
  for (let i = 0; i < operations.length; i++) {
    const { input, output, outcome, return: end } = operations[i] as ContainerOperations[number];
    if (input.value !== undefined) continue;
    if (outcome !== 'ok') unknown.push(i);
    else if (output === null || output === undefined) empty.push(i);
    else {
      const put = puts.get(output);
      if (put === undefined) return [i];
      const other = takes.get(put);
      if (other !== undefined) return [other, i];
      if ((end as number) < (operations[put] as { readonly call: number }).call) return [put, i];
      takes.set(put, i);
    }
  }
  const items: Item[] = [];
  for (const put of puts.values()) {
    const { call, return: end, outcome } = operations[put] as ContainerOperations[number];
    const take = takes.get(put) ?? -1;
    if (outcome !== 'ok' && take < 0) continue;
    const taken = operations[take];
    items.push({
      put,
      take,
      putFrom: call,
      putBy: outcome === 'ok' ? (end as number) : Infinity,
      takeFrom: taken ? taken.call : Infinity,
      takeBy: taken ? (taken.return as number) : Infinity,
    });
  }
  return { items, empty, unknown };
}

/**
 * Assigns the items that were never taken to the takes with an unknown outcome, oldest item to earliest call. This is
 * optimal whenever the oldest item has to leave first. Any remaining takes removed nothing.
 */
export function withUnknownTakes(operations: Operations, { items, empty, unknown }: Contents): Contents {
  const missing = items.filter(({ takeFrom }) => takeFrom === Infinity).sort((a, b) => a.putBy - b.putBy);
  const callOf = (index: number): number => (operations[index] as { readonly call: number }).call;
  const takes = [...unknown].sort((a, b) => callOf(a) - callOf(b));
  const taken = new Map(missing.slice(0, takes.length).map((item, index) => [item, takes[index]]));
  if (taken.size === 0) return { items, empty, unknown };
  return {
    items: items.map((item) => {
      const take = taken.get(item);
      return take === undefined ? item : { ...item, take, takeFrom: callOf(take) };
    }),
    empty,
    unknown: [],
  };
}

/** Returns the first take that found the container empty although some item was present throughout, with the items that prove it. */
export function falselyEmpty(operations: Operations, { items, empty }: Contents): number[] | undefined {
  if (empty.length === 0) return undefined;
  const present = items.filter(({ putBy, takeFrom }) => putBy < takeFrom).sort((a, b) => a.putBy - b.putBy);
  const takes = empty.map((index) => ({
    index,
    ...(operations[index] as { readonly call: number; readonly return: number }),
  }));
  takes.sort((a, b) => a.call - b.call);
  let next = 0;
  // The latest interval in which the container is definitely nonempty, among the items put before the take was
  // called.
  let [from, until] = [-Infinity, -Infinity];
  for (const take of takes) {
    while (next < present.length && (present[next] as Item).putBy < take.call) {
      const { putBy, takeFrom } = present[next++] as Item;
      if (putBy >= until) from = putBy;
      until = Math.max(until, takeFrom);
    }
    if (until <= take.call) continue;
    let end = until;
    for (let i = next; end <= take.return && i < present.length; i++) {
      const { putBy, takeFrom } = present[i] as Item;
      if (putBy >= end) break;
      end = Math.max(end, takeFrom);
    }
    if (end <= take.return) continue;
    const proof = present.filter(
      ({ putBy, takeFrom }) => putBy < take.return && takeFrom > take.call && putBy >= from,
    );
    return [take.index, ...proof.flatMap(({ put, take: taken }) => [put, taken])];
  }
  return undefined;
}

/** Finds the takes of a value that was taken more times than it could have been put by then. Finding none proves nothing. */
function impossibleTake(operations: ContainerOperations): readonly number[] | undefined {
  const calls = new Map<unknown, number[]>();
  const takes = new Map<unknown, number[]>();
  for (const [index, { input, output, outcome, call }] of operations.entries()) {
    if (input.value !== undefined) appendTo(calls, input.value, call);
    else if (outcome === 'ok' && output !== null && output !== undefined) appendTo(takes, output, index);
  }
  const endOf = (index: number): number => (operations[index] as { readonly return: number }).return;
  for (const [value, taken] of takes) {
    const put = (calls.get(value) ?? []).sort((a, b) => a - b);
    taken.sort((a, b) => endOf(a) - endOf(b) || a - b);
    const tooEarly = taken.findIndex((take, rank) => endOf(take) < (put[rank] ?? Infinity));
    if (tooEarly >= 0) return taken.slice(0, tooEarly + 1);
  }
  return undefined;
}

/**
 * Returns the indeterminate puts whose values no completed take returned. Removing one only makes the container emptier,
 * and an indeterminate take of its value need not have happened.
 */
function unobservedPuts(operations: ContainerOperations): number[] {
  const taken = new Set(operations.filter(({ input }) => input.value === undefined).map(outputOf));
  return indexesWhere(
    operations,
    ({ input: { value }, outcome }) => outcome === 'info' && value !== undefined && !taken.has(value),
  );
}
