import type { Item } from './container-items.js';

/** Maximum number of items that are judged, counting repetitions, before the question is left open: a few seconds. */
const MAX_CHECKED = 10_000_000;

/**
 * Returns whether pops of unknown outcome can have removed missing items in such a way that the history is legal. An
 * item that is popped by a call may be gone at any time after it; the earlier the call, the more is legal.
 *
 * 1. For each missing item, find the last call that may have popped it, starting from the assumption that the first
 *   call popped every item. As many items as possible need not be popped at all. If each other item can get its own
 *   call that is not later than that (earliest deadline first), the history is legal.
 * 2. Otherwise, find the same for each item separately, while the first call pops all others. If these items cannot
 *   each get their own call, the history is illegal.
 *
 * Returns undefined if neither decides: then items depend on each other, and one or the other must have been popped.
 *
 * @param calls times at which the pops of unknown outcome were called
 * @param isLegal judges items in the order in which they are given here
 */
export function popsSuffice(
  items: readonly Item[],
  calls: readonly number[],
  isLegal: (items: readonly Item[]) => boolean,
): boolean | undefined {
  const missing = [...items.keys()].filter((index) => (items[index] as Item).takeFrom === Infinity);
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
    if (isLegalWith(new Map([...together, ...group.map((at) => [at, never] as const)]))) {
      for (const at of group) together.set(at, never);
    } else if (group.length > 1) {
      const half = group.length >> 1;
      groups.push(group.slice(half), group.slice(0, half));
    } else {
      const at = group[0] as number;
      together.set(
        at,
        lastOf(never, (deadline) => isLegalWith(new Map([...together, [at, deadline]]))),
      );
      forced.push(at);
    }
  }
  if (together.size === missing.length && canEachHaveOne(forced.map((at) => together.get(at) as number)))
    return true;
  if (checked > MAX_CHECKED) return undefined;
  const alone = forced.map((at) => lastOf(never + 1, (deadline) => isLegalWith(new Map([[at, deadline]]))));
  return canEachHaveOne(alone.filter((deadline) => deadline < never)) ? undefined : false;
}

/**
 * Returns the last number below a bound for which a condition holds. It must hold for 0, and for every number below one
 * for which it holds.
 */
function lastOf(bound: number, holds: (number: number) => boolean): number {
  let [low, high] = [0, bound];
  while (high - low > 1) {
    const middle = (low + high) >>> 1;
    if (holds(middle)) low = middle;
    else high = middle;
  }
  return low;
}

/**
 * Returns whether each deadline can have its own call. Deadlines are indexes in the calls, which are ordered by time.
 */
const canEachHaveOne = (deadlines: readonly number[]): boolean =>
  [...deadlines].sort((a, b) => a - b).every((deadline, place) => deadline >= place);
