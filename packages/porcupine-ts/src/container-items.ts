import type { TimedOperation } from './operation.js';

/**
 * A value that was put into a container and possibly taken out again, with the times at which each may have happened.
 */
export interface Item {
  /** Positions of its operations; -1 if it was never taken. */
  readonly put: number;
  readonly take: number;
  readonly putFrom: number;
  /** `Infinity` if the outcome is unknown. */
  readonly putBy: number;
  /** `Infinity` if it was never taken. */
  readonly takeFrom: number;
  readonly takeBy: number;
}

/** The operations on a queue or a stack, by item. */
export interface Contents {
  /** Items that certainly were in it, in order of their puts. */
  readonly items: readonly Item[];
  /** Positions of the takes that found it empty. */
  readonly empty: readonly number[];
  /** Positions of the takes of unknown outcome. */
  readonly unknown: readonly number[];
}

/**
 * Matches puts with takes by their values. A put of unknown outcome counts if its value was taken.
 *
 * @param putOf returns the value that an operation puts; undefined for a take
 * @returns the positions of operations that contradict each other, if a value was taken that was not put, or twice,
 *   or before it was put; undefined if a value is put twice, so that takes cannot be matched
 */
export function contentsOf<Input, Value>(
  operations: readonly TimedOperation<Input, Value | null>[],
  putOf: (input: Input) => Value | undefined,
): Contents | readonly number[] | undefined {
  const puts = new Map<Value, number>();
  for (let i = 0; i < operations.length; i++) {
    const value = putOf((operations[i] as TimedOperation<Input, Value | null>).input);
    if (value === undefined) continue;
    if (puts.has(value)) return undefined;
    puts.set(value, i);
  }
  const takes = new Map<number, number>();
  const empty: number[] = [];
  const unknown: number[] = [];
  for (let i = 0; i < operations.length; i++) {
    const { input, output, outcome, return: end } = operations[i] as TimedOperation<Input, Value | null>;
    if (putOf(input) !== undefined) continue;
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
    const { call, return: end, outcome } = operations[put] as TimedOperation<Input, Value | null>;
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
 * Assigns missing items to the takes of unknown outcome, one to each. The item that was in first is assigned to the
 * take that was called first, and so on. This is the best assignment if the item that was in first always has to be
 * gone first. Remaining takes removed nothing.
 */
export function withUnknownTakes(
  operations: readonly { readonly call: number }[],
  { items, empty, unknown }: Contents,
): Contents {
  const missing = items.filter(({ takeFrom }) => takeFrom === Infinity).sort((a, b) => a.putBy - b.putBy);
  const callOf = (index: number): number => (operations[index] as { readonly call: number }).call;
  const takes = [...unknown].sort((a, b) => callOf(a) - callOf(b));
  const taken = new Map<Item, number>();
  for (const [place, take] of takes.entries()) {
    const item = missing[place];
    if (item) taken.set(item, take);
  }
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

/**
 * Returns the items that certainly were inside for some time, which is after their put and before their take, ordered
 * by the beginning of that time.
 */
export const insideBy = (items: readonly Item[]): Item[] =>
  items.filter(({ putBy, takeFrom }) => putBy < takeFrom).sort((a, b) => a.putBy - b.putBy);

/**
 * Returns the first take that found the container empty although at every moment while it ran some item certainly was
 * inside, with the items that prove this.
 */
export function falselyEmpty(
  operations: readonly TimedOperation<unknown, unknown>[],
  { items, empty }: Contents,
): number[] | undefined {
  if (empty.length === 0) return undefined;
  const inside = insideBy(items);
  const takes = empty.map((index) => ({
    at: index,
    ...(operations[index] as { readonly call: number; readonly return: number }),
  }));
  takes.sort((a, b) => a.call - b.call);
  let next = 0;
  // Of the items that were inside before the take was called, keeps the one that stays longest.
  let [from, until] = [-Infinity, -Infinity];
  for (const take of takes) {
    while (next < inside.length && (inside[next] as Item).putBy < take.call) {
      const { putBy, takeFrom } = inside[next++] as Item;
      if (putBy >= until) from = putBy;
      until = Math.max(until, takeFrom);
    }
    if (until <= take.call) continue;
    let end = until;
    for (let i = next; end <= take.return && i < inside.length; i++) {
      const { putBy, takeFrom } = inside[i] as Item;
      if (putBy >= end) break;
      end = Math.max(end, takeFrom);
    }
    if (end <= take.return) continue;
    const proof = inside.filter(
      ({ putBy, takeFrom }) => putBy < take.return && takeFrom > take.call && putBy >= from,
    );
    return [take.at, ...proof.flatMap(({ put, take: taken }) => [put, taken])];
  }
  return undefined;
}
