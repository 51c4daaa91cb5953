/** Numbers by index, with a fast maximum of the first few (a Fenwick tree). */
export class PrefixMaxima {
  readonly #tree: Float64Array;

  constructor(count: number) {
    this.#tree = new Float64Array(count + 1).fill(-Infinity);
  }

  /** Raises the number at an index to at least this one. */
  raise(place: number, to: number): void {
    const tree = this.#tree;
    for (let index = place + 1; index < tree.length; index += index & -index) {
      if (to > (tree[index] as number)) tree[index] = to;
    }
  }

  /** Returns the largest of the first `count` numbers; -Infinity if none was raised. */
  ofFirst(count: number): number {
    let largest = -Infinity;
    for (let index = count; index > 0; index -= index & -index)
      largest = Math.max(largest, this.#tree[index] as number);
    return largest;
  }
}
