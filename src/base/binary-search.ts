// Binary search. Every function searches the half-open range from `start` to `end` and returns `end` if nothing matches.

/**
 * Returns the smallest integer in a range that satisfies a predicate, like Go's `sort.Search`.
 * @param predicate must be monotonic: once true, it is true for all larger integers
 */
export function binarySearch(start: number, end: number, predicate: (index: number) => boolean): number {
  let low = start;
  let high = end;
  while (low < high) {
    const middle = low + Math.floor((high - low) / 2);
    if (predicate(middle)) high = middle;
    else low = middle + 1;
  }
  return low;
}

/** Returns the index of the first item that satisfies a monotonic predicate. */
export function firstIndex<Item>(items: ArrayLike<Item>, predicate: (item: Item) => boolean): number {
  return binarySearch(0, items.length, (index) => predicate(items[index] as Item));
}

/** Returns the index of the first number that is greater than or equal to `value`. */
export function lowerBound(sorted: ArrayLike<number>, value: number, start = 0, end = sorted.length): number {
  // Checkers call this millions of times, so it avoids allocating a closure.
  let low = start;
  let high = end;
  while (low < high) {
    const middle = (low + high) >>> 1;
    if ((sorted[middle] as number) < value) low = middle + 1;
    else high = middle;
  }
  return low;
}

/** Returns the index of the first number that is greater than `value`. */
export function upperBound(sorted: ArrayLike<number>, value: number, start = 0, end = sorted.length): number {
  return binarySearch(start, end, (index) => (sorted[index] as number) > value);
}
