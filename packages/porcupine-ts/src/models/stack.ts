// The model of a stack, which is decided in O(n²) if its values are unique.

import { countBelow, indexesWhere } from '../core/arrays.js';
import { type Decision, type Model, type Operations, UNKNOWN, violation } from '../core/model.js';
import {
  container,
  type ContainerValue,
  contentsOf,
  falselyEmpty,
  type Item,
  withUnknownTakes,
} from './container.js';

/** Operations of a stack. A `pop` returns a value, or `null` if the stack is empty. */
export type StackInput<Value> = { readonly f: 'push'; readonly value: Value } | { readonly f: 'pop' };

/** Returns a model of a LIFO stack. */
export function stack<Value extends ContainerValue>(): Model<
  readonly Value[],
  StackInput<Value>,
  Value | null
> {
  return {
    ...container<Value>(),
    name: 'stack',
    step(state, input, output) {
      if (input.f === 'push') return [[...state, input.value]];
      return output === UNKNOWN || output === (state.at(-1) ?? null) ? [state.slice(0, -1)] : [];
    },
    decide: decideStackOrder,
  };
}

const METHOD = 'stack-order';
const MAX_IN_CONFLICT = 8;

const violated = (conflict: readonly number[]): Decision =>
  violation(
    METHOD,
    conflict.toSorted((a, b) => a - b),
  );

/**
 * Decides a stack with unique values, using a variant of decrease and conquer (Lee and Mathur, OOPSLA 2025).
 *
 * 1. Whenever no item is definitely present, the stack can be assumed to be empty, because items can be pushed later or
 *    popped earlier. The spans between such instants are checked separately.
 * 2. Within a span, some item must be at the bottom throughout, or the history is illegal. All items that can be are
 *    removed, because they fit below any order of the others, and the procedure repeats.
 * 3. A pop that finds the stack empty must overlap an instant of the first kind.
 *
 * Returns undefined if a value is pushed twice, or if `popsSuffice` is inconclusive.
 */
export function decideStackOrder(
  operations: Operations<StackInput<ContainerValue>, ContainerValue | null>,
): Decision | undefined {
  const contents = contentsOf(operations);
  if (!contents) return undefined;
  if (!('items' in contents)) return violated(contents);
  const conflictOf = (items: readonly Item[]): readonly number[] | undefined =>
    falselyEmpty(operations, { ...contents, items }) ?? withoutBottom(items);
  const items = [...contents.items].sort((a, b) => a.putBy - b.putBy);
  const conflict = conflictOf(items);
  if (!conflict) return { linearizable: true, method: METHOD };
  // A stack must satisfy the conditions of an unordered queue, and that assignment of missing items may work here
  // too.
  const popped = withUnknownTakes(operations, { ...contents, items });
  const emptyConflict = falselyEmpty(operations, popped);
  if (emptyConflict) return violated(emptyConflict);
  if (conflictOf(popped.items) === undefined) return { linearizable: true, method: METHOD };
  const calls = contents.unknown.map((index) => (operations[index] as { readonly call: number }).call);
  const linearizable = popsSuffice(items, calls, (tried) => conflictOf(tried) === undefined);
  if (linearizable === undefined) return undefined;
  return linearizable ? { linearizable, method: METHOD } : violated(conflict);
}

/**
 * Finds a span in which no item can be at the bottom. Returns the operations of its items, or an empty list if there
 * are many.
 */
function withoutBottom(items: readonly Item[]): number[] | undefined {
  const worklist = [items];
  for (let part = worklist.pop(); part; part = worklist.pop()) {
    for (const { from, until, members } of nonemptySpans(part)) {
      const others = members.filter(({ putFrom, takeBy }) => putFrom > from || takeBy < until);
      if (others.length === members.length)
        return others.length > MAX_IN_CONFLICT ? [] : others.flatMap(({ put, take }) => [put, take]);
      if (others.length > 1) worklist.push(others);
    }
  }
  return undefined;
}

/** A maximal interval in which the stack is definitely nonempty, and the items that are confined to it. */
interface NonemptySpan {
  readonly from: number;
  until: number;
  readonly members: Item[];
}

/**
 * @param items items in which those that are definitely present at some time are sorted by `putBy`, as are the
 * members of each span
 */
function nonemptySpans(items: readonly Item[]): NonemptySpan[] {
  const spans: NonemptySpan[] = [];
  const transient: Item[] = [];
  let last: NonemptySpan | undefined;
  for (const item of items) {
    const { putBy, takeFrom } = item;
    if (putBy >= takeFrom) {
      transient.push(item);
    } else if (last && putBy < last.until) {
      last.until = Math.max(last.until, takeFrom);
      last.members.push(item);
    } else {
      // Spans that only touch are separate, because the stack can be empty between them.
      last = { from: putBy, until: takeFrom, members: [item] };
      spans.push(last);
    }
  }
  const starts = spans.map(({ from }) => from);
  for (const item of transient) {
    const earliest = Math.max(item.putFrom, item.takeFrom);
    const span = spans[countBelow(starts, earliest, true) - 1];
    if (span && earliest > span.from && Math.min(item.putBy, item.takeBy) < span.until)
      span.members.push(item);
  }
  return spans;
}

/** Budget of item checks, a few seconds' worth, after which the result is inconclusive. */
const MAX_CHECKED = 10_000_000;

/**
 * Returns whether indeterminate pops could have removed the missing items such that the history is legal. An earlier call
 * always allows more, because the item may be gone at any time after it.
 *
 * 1. Starting with the first call popping every item, move each missing item to its latest legal call (its deadline),
 *    or to none. If earliest-deadline-first gives each item a separate call, the history is legal.
 * 2. Otherwise, find each item's deadline while the first call pops all others. If even these cannot be met, the
 *    history is illegal.
 *
 * Returns undefined if neither applies.
 *
 * @param calls call times of the indeterminate pops
 */
function popsSuffice(
  items: readonly Item[],
  calls: readonly number[],
  isLegal: (items: readonly Item[]) => boolean,
): boolean | undefined {
  const missing = indexesWhere(items, ({ takeFrom }) => takeFrom === Infinity);
  const times = [...calls].sort((a, b) => a - b);
  const never = times.push(Infinity) - 1;
  let checked = 0;
  const isLegalWith = (deadlines: ReadonlyMap<number, number>): boolean => {
    checked += items.length;
    return isLegal(
      items.map((item, index) =>
        item.takeFrom === Infinity ? { ...item, takeFrom: times[deadlines.get(index) ?? 0] as number } : item,
      ),
    );
  };
  if (never === 0 || !isLegalWith(new Map())) return false;

  const together = new Map<number, number>();
  const forced: number[] = [];
  const groups = [missing];
  for (let group = groups.pop(); group; group = groups.pop()) {
    if (forced.length > never || checked > MAX_CHECKED) break;
    if (isLegalWith(new Map([...together, ...group.map((item) => [item, never] as const)]))) {
      for (const item of group) together.set(item, never);
    } else if (group.length > 1) {
      const half = group.length >> 1;
      groups.push(group.slice(half), group.slice(0, half));
    } else {
      const item = group[0] as number;
      together.set(
        item,
        lastOf(never, (deadline) => isLegalWith(new Map([...together, [item, deadline]]))),
      );
      forced.push(item);
    }
  }
  if (together.size === missing.length && isSchedulable(forced.map((item) => together.get(item) as number)))
    return true;
  if (checked > MAX_CHECKED) return undefined;
  const alone = forced.map((item) =>
    lastOf(never + 1, (deadline) => isLegalWith(new Map([[item, deadline]]))),
  );
  return isSchedulable(alone.filter((deadline) => deadline < never)) ? undefined : false;
}

/** Returns the largest number below a bound that satisfies a monotonic predicate, which must hold for 0. */
function lastOf(bound: number, holds: (number: number) => boolean): number {
  let [low, high] = [0, bound];
  while (high - low > 1) {
    const middle = (low + high) >>> 1;
    if (holds(middle)) low = middle;
    else high = middle;
  }
  return low;
}

/** Returns whether each deadline, an index into the sorted calls, can be met by a separate call. */
const isSchedulable = (deadlines: readonly number[]): boolean =>
  [...deadlines].sort((a, b) => a - b).every((deadline, rank) => deadline >= rank);
