import { lowerBound } from '../../base/binary-search.js';
import type { Value } from '../../history/event.js';
import { contentOf } from '../object/values.js';

/** A map whose keys are values of a history. Lists and maps with the same content are the same key. */
export class ByValue<Item> {
  /** Numbers that were greater than all before them, as most that clients write are. They need no hash table. */
  readonly #rising: number[] = [];
  readonly #ofRising: Item[] = [];
  readonly #scalars = new Map<Value, Item>();
  /** Items of lists and maps, by their text. */
  #composites: Map<string, Item> | undefined;

  get #greatest(): number {
    return this.#rising.at(-1) ?? -Infinity;
  }

  /** Returns the item of a value; undefined if it has none. */
  get(value: Value): Item | undefined {
    if (typeof value === 'object' && value !== null) return this.#composites?.get(contentOf(value));
    if (typeof value !== 'number') return this.#scalars.get(value);
    if (value > this.#greatest) return undefined;
    const index = lowerBound(this.#rising, value);
    return this.#rising[index] === value ? this.#ofRising[index] : this.#scalars.get(value);
  }

  /** Adds the item of a value that has none yet. */
  add(value: Value, item: Item): void {
    if (typeof value === 'object' && value !== null)
      (this.#composites ??= new Map()).set(contentOf(value), item);
    else if (typeof value === 'number' && value > this.#greatest) {
      this.#rising.push(value);
      this.#ofRising.push(item);
    } else this.#scalars.set(value, item);
  }
}
