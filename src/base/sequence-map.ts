/** Minimum number of deleted slots that triggers compaction. */
const MIN_COMPACTION = 32;

/**
 * A map whose keys are consecutive numbers from 1 and whose items are deleted in roughly that order, such as pending
 * requests. It is faster than a `Map`, which keeps rehashing under this access pattern.
 */
export class SequenceMap<Item extends object> {
  /** The slots from `#first` on. Deleted items are undefined. */
  #items: (Item | undefined)[] = [];
  #first = 1;
  /** Number of leading slots that are empty. */
  #removed = 0;

  /** The number that the next item will get. */
  get next(): number {
    return this.#first + this.#items.length;
  }

  /** Adds an item under the next number. */
  add(item: Item): void {
    this.#items.push(item);
  }

  /** Returns the item with this number, if it is present. */
  get(number: number): Item | undefined {
    const index = number - this.#first;
    return index >= 0 && index < this.#items.length ? this.#items[index] : undefined;
  }

  /** Deletes the item with this number, if it is present. */
  delete(number: number): void {
    if (!this.get(number)) return;
    const items = this.#items;
    items[number - this.#first] = undefined;
    while (this.#removed < items.length && !items[this.#removed]) this.#removed++;
    if (this.#removed < MIN_COMPACTION || this.#removed < items.length / 2) return;
    this.#items = items.slice(this.#removed);
    this.#first += this.#removed;
    this.#removed = 0;
  }

  /** Returns the items with their numbers, in ascending order. */
  entries(): (readonly [number: number, item: Item])[] {
    const entries: (readonly [number, Item])[] = [];
    this.#items.forEach((item, index) => item && entries.push([this.#first + index, item]));
    return entries;
  }
}
