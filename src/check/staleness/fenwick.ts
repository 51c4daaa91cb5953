// Fenwick trees for prefix counts and prefix maxima.

/** Counts by index, with O(log n) prefix sums. */
export class PrefixCounts {
  readonly #tree: Int32Array;

  constructor(count: number) {
    this.#tree = new Int32Array(count + 1);
  }

  /** Increments the count at a position. */
  add(position: number): void {
    const tree = this.#tree;
    for (let index = position + 1; index < tree.length; index += index & -index)
      tree[index] = (tree[index] as number) + 1;
  }

  /** Returns the sum of the first `count` positions. */
  ofFirst(count: number): number {
    let sum = 0;
    for (let index = count; index > 0; index -= index & -index) sum += this.#tree[index] as number;
    return sum;
  }
}

/** Numbers by index, with O(log n) prefix maxima. */
export class PrefixMaxima {
  readonly #tree: Float64Array;

  constructor(count: number) {
    this.#tree = new Float64Array(count + 1).fill(-Infinity);
  }

  /** Raises the number at a position to at least `to`. */
  raise(position: number, to: number): void {
    const tree = this.#tree;
    for (let index = position + 1; index < tree.length; index += index & -index) {
      if (to > (tree[index] as number)) tree[index] = to;
    }
  }

  /** Returns the maximum of the first `count` numbers, or -Infinity if none was raised. */
  ofFirst(count: number): number {
    let largest = -Infinity;
    for (let index = count; index > 0; index -= index & -index)
      largest = Math.max(largest, this.#tree[index] as number);
    return largest;
  }
}
