// The array algorithms that the search and the models share.

/** Returns how many numbers of a sorted array are less than a limit, or at most the limit if `inclusive`. */
export function countBelow(sorted: ArrayLike<number>, limit: number, inclusive = false): number {
  let [low, high] = [0, sorted.length];
  while (low < high) {
    const middle = (low + high) >>> 1;
    const value = sorted[middle] as number;
    if (value < limit || (inclusive && value === limit)) low = middle + 1;
    else high = middle;
  }
  return low;
}

/** Appends an item to the list that a map has for a key. */
export function appendTo<Key, Item>(map: Map<Key, Item[]>, key: Key, item: Item): void {
  const items = map.get(key);
  if (items) items.push(item);
  else map.set(key, [item]);
}

/** Returns the indexes of the items that satisfy a predicate. */
export function indexesWhere<Item>(
  items: readonly Item[],
  predicate: (item: Item, index: number) => boolean,
): number[] {
  const indexes: number[] = [];
  for (let i = 0; i < items.length; i++) if (predicate(items[i] as Item, i)) indexes.push(i);
  return indexes;
}

/** Returns the items at the given indexes. */
export const pick = <Item>(items: readonly Item[], indexes: readonly number[]): Item[] =>
  indexes.map((index) => items[index] as Item);

/**
 * Minimizes a list while preserving a property, by removing chunks of decreasing size until no single item can be
 * removed (delta debugging: Zeller and Hildebrandt, "Simplifying and isolating failure-inducing input", IEEE TSE
 * 2002). Returns the best result so far if `shouldStop` returns true.
 *
 * @param guess a subset that may suffice, which is tried first
 */
export function deltaDebug<Part>(
  parts: readonly Part[],
  guess: readonly Part[],
  holds: (rest: readonly Part[]) => boolean,
  shouldStop: () => boolean,
): readonly Part[] {
  let kept = guess.length > 0 && holds(guess) ? guess : parts;
  for (let size = Math.max(1, kept.length >> 1); ; size = Math.max(1, size >> 1)) {
    let hasShrunk = false;
    for (let start = 0; start < kept.length;) {
      if (shouldStop()) return kept;
      const rest = kept.filter((_, index) => index < start || index >= start + size);
      if (holds(rest)) {
        kept = rest;
        hasShrunk = true;
      } else start += size;
    }
    if (size === 1 && !hasShrunk) return kept;
  }
}
