/** Counts by index, with fast sums of the first few (a Fenwick tree). */
export class PrefixCounts {
  readonly #tree: Int32Array;

  constructor(count: number) {
    this.#tree = new Int32Array(count + 1);
  }

  add(place: number): void {
    const tree = this.#tree;
    for (let index = place + 1; index < tree.length; index += index & -index)
      tree[index] = (tree[index] as number) + 1;
  }

  ofFirst(count: number): number {
    let sum = 0;
    for (let index = count; index > 0; index -= index & -index) sum += this.#tree[index] as number;
    return sum;
  }
}
