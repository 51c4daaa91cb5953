/** Minimum length of a large array. */
const LARGE = 2 ** 14;

/**
 * Returns an array of zeros. The memory of a large one is of the kind that threads can share, because V8 collects garbage again
 * and again while much of the other kind is in use, which takes seconds beside a history of a million operations.
 */
export const zeros = (length: number): Int32Array =>
  length < LARGE
    ? new Int32Array(length)
    : new Int32Array(new SharedArrayBuffer(length * Int32Array.BYTES_PER_ELEMENT));

/** A list of whole numbers in a flat array that grows, so that millions take little memory. */
export class Numbers {
  #items: Int32Array;
  length = 0;

  /** @param capacity number of items for which there is room at first */
  constructor(capacity = 1024) {
    this.#items = zeros(Math.max(1, capacity));
  }

  push(item: number): void {
    if (this.length === this.#items.length) {
      const larger = zeros(2 * this.length);
      larger.set(this.#items);
      this.#items = larger;
    }
    this.#items[this.length++] = item;
  }

  at(index: number): number {
    return this.#items[index] as number;
  }

  set(index: number, item: number): void {
    this.#items[index] = item;
  }

  /** The items, in the same memory until the next one is added. */
  get items(): Int32Array {
    return this.#items.subarray(0, this.length);
  }
}

/** Returns the place of the first number in a sorted part of a list that is at least as large; `end` if there is none. */
export function firstAtLeast(
  sorted: ArrayLike<number>,
  least: number,
  start = 0,
  end = sorted.length,
): number {
  let [low, high] = [start, end];
  while (low < high) {
    const middle = (low + high) >>> 1;
    if ((sorted[middle] as number) < least) low = middle + 1;
    else high = middle;
  }
  return low;
}
