/** Minimum number of empty places that are dropped at once. */
const LEAST_DROPPED = 32;

/**
 * Items that are numbered from 1 as they are added, and are removed in about that order, such as requests that wait for an
 * answer. A `Map` would do, but builds its table anew again and again as they come and go.
 */
export class Numbered<Item extends object> {
  /** The items from the oldest one on; undefined for those that were removed. */
  #items: (Item | undefined)[] = [];
  /** Number of the first of them, and how many at their beginning were removed. */
  #first = 1;
  #removed = 0;

  /** Number that the next item gets. */
  get next(): number {
    return this.#first + this.#items.length;
  }

  /** Adds an item under the next number. */
  add(item: Item): void {
    this.#items.push(item);
  }

  /** Returns the item with a number; undefined if there is none. */
  get(number: number): Item | undefined {
    const index = number - this.#first;
    return index >= 0 && index < this.#items.length ? this.#items[index] : undefined;
  }

  /** Removes the item with a number, if there is one. */
  delete(number: number): void {
    if (!this.get(number)) return;
    const items = this.#items;
    items[number - this.#first] = undefined;
    while (this.#removed < items.length && !items[this.#removed]) this.#removed++;
    if (this.#removed < LEAST_DROPPED || this.#removed < items.length / 2) return;
    this.#items = items.slice(this.#removed);
    this.#first += this.#removed;
    this.#removed = 0;
  }

  /** Returns the present items with their numbers, in order. */
  entries(): (readonly [number: number, item: Item])[] {
    const entries: (readonly [number, Item])[] = [];
    this.#items.forEach((item, index) => item && entries.push([this.#first + index, item]));
    return entries;
  }
}
