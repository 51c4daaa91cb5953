/** Arrays of at least this length are backed by shared memory. */
const LARGE = 2 ** 14;

/**
 * Allocates a zero-filled array. Large arrays use a `SharedArrayBuffer`, because ordinary buffers count as external memory and
 * make V8 run repeated full garbage collections, which take seconds when a history has a million operations.
 */
export const zeros = (length: number): Int32Array =>
  length < LARGE
    ? new Int32Array(length)
    : new Int32Array(new SharedArrayBuffer(length * Int32Array.BYTES_PER_ELEMENT));

/** A growable list of 32-bit integers, backed by a typed array to save memory. */
export class IntList {
  #items: Int32Array;
  length = 0;

  /** @param capacity initial capacity */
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

  /** A view of the items, valid until the next `push`. */
  get items(): Int32Array {
    return this.#items.subarray(0, this.length);
  }
}

/**
 * Groups the indexes of an array by their values with a counting sort. Negative values are skipped. The indexes with value `key` are
 * in `indexes` from `first[key]` up to `first[key + 1]`, in ascending order.
 * @param count exclusive upper bound on the values
 */
export function groupIndexes(keys: Int32Array, count: number): { first: Int32Array; indexes: Int32Array } {
  const first = zeros(count + 1);
  for (const key of keys) if (key >= 0) (first[key + 1] as number)++;
  for (let key = 0; key < count; key++) (first[key + 1] as number) += first[key] as number;
  const next = first.slice();
  const indexes = zeros(first[count] as number);
  for (let index = 0; index < keys.length; index++) {
    const key = keys[index] as number;
    if (key >= 0) indexes[(next[key] as number)++] = index;
  }
  return { first, indexes };
}
