// The visited set of the search.

import type { Masks } from './layers.js';

/** Maximum number of similar configurations that a new one is tested against for dominance. */
const MAX_COMPARISONS = 16;

/** Initial capacities. Most searches visit few configurations. */
const INITIAL_ROWS = 128;
const INITIAL_BUCKETS = 1_024;

/**
 * A hash set of configurations, stored as rows of 32-bit integers in one array. A row contains the layer, the state,
 * the mask, the parent row, the operation taken since the parent (-1 if none), and a link to the previous similar
 * row. Dominated configurations are not stored.
 */
export class Configurations {
  readonly #masks: Masks;
  readonly #stride: number;
  /** Length of the key of a row: layer, state and mask. */
  readonly #keyLength: number;
  #rows: Int32Array;
  /** Row numbers plus 1, hashed by the whole key. */
  readonly #all: Table;
  /** The newest row number plus 1, hashed by layer, state and updaters. */
  readonly #similar: Table;
  #count = 0;

  constructor(masks: Masks) {
    this.#masks = masks;
    this.#keyLength = 2 + masks.words;
    this.#stride = this.#keyLength + 3;
    this.#rows = new Int32Array(INITIAL_ROWS * this.#stride);
    this.#all = new Table((row) => this.#hash(this.#rows, row * this.#stride, this.#keyLength));
    this.#similar = new Table((row) => this.#hash(this.#rows, row * this.#stride, 2 + masks.readersAt));
  }

  get count(): number {
    return this.#count;
  }

  get bytes(): number {
    return this.#rows.byteLength + this.#all.bytes + this.#similar.bytes;
  }

  /** Removes all configurations. */
  clear(): void {
    this.#count = 0;
    this.#all.clear();
    this.#similar.clear();
  }

  layer(row: number): number {
    return this.#rows[row * this.#stride] as number;
  }

  state(row: number): number {
    return this.#rows[row * this.#stride + 1] as number;
  }

  parent(row: number): number {
    return this.#rows[row * this.#stride + this.#keyLength] as number;
  }

  taken(row: number): number {
    return this.#rows[row * this.#stride + this.#keyLength + 1] as number;
  }

  readMask(row: number, into: Int32Array): void {
    const start = row * this.#stride + 2;
    for (let word = 0; word < this.#masks.words; word++) into[word] = this.#rows[start + word] as number;
  }

  /** Adds a configuration and returns its row, or -1 if it is a duplicate or is dominated. */
  add(layer: number, state: number, mask: Int32Array, parent: number, taken: number): number {
    const start = this.#count * this.#stride;
    if (start + this.#stride > this.#rows.length) this.#grow();
    const rows = this.#rows;
    rows[start] = layer;
    rows[start + 1] = state;
    for (let word = 0; word < mask.length; word++) rows[start + 2 + word] = mask[word] as number;
    if (!this.#insert(start)) return -1;
    rows[start + this.#keyLength] = parent;
    rows[start + this.#keyLength + 1] = taken;
    return this.#count++;
  }

  #insert(start: number): boolean {
    const bucket = this.#find(this.#all, start, this.#keyLength);
    if (this.#all.at(bucket) !== 0) return false;
    const exact = 2 + this.#masks.readersAt;
    this.#rows[start + this.#keyLength + 2] = 0;
    if (exact < this.#keyLength) {
      const head = this.#find(this.#similar, start, exact);
      const newest = this.#similar.at(head);
      if (this.#isDominated(newest, start)) return false;
      this.#rows[start + this.#keyLength + 2] = newest;
      this.#similar.put(head, this.#count + 1);
    }
    this.#all.put(bucket, this.#count + 1);
    return true;
  }

  #isDominated(newest: number, start: number): boolean {
    const rows = this.#rows;
    for (let next = newest, compared = 0; next !== 0 && compared < MAX_COMPARISONS; compared++) {
      const other = (next - 1) * this.#stride;
      if (this.#masks.dominates(rows, other + 2, rows, start + 2)) return true;
      next = rows[other + this.#keyLength + 2] as number;
    }
    return false;
  }

  /** Returns the bucket of the row whose first `length` words equal those at `start`, or an empty bucket. */
  #find(table: Table, start: number, length: number): number {
    const rows = this.#rows;
    let bucket = table.first(this.#hash(rows, start, length));
    for (let row = table.at(bucket); row !== 0; row = table.at(bucket)) {
      const other = (row - 1) * this.#stride;
      let word = 0;
      while (word < length && rows[other + word] === rows[start + word]) word++;
      if (word === length) break;
      bucket = table.after(bucket);
    }
    return bucket;
  }

  #hash(rows: Int32Array, start: number, length: number): number {
    let hash =
      Math.imul(rows[start] as number, 0x9e3779b1) ^ Math.imul(rows[start + 1] as number, 0x85ebca6b);
    for (let word = 2; word < length; word++) {
      hash = Math.imul(hash ^ (rows[start + word] as number), 0xc2b2ae35);
      hash ^= hash >>> 15;
    }
    return hash ^ (hash >>> 13);
  }

  #grow(): void {
    const rows = new Int32Array(this.#rows.length * 2);
    rows.set(this.#rows);
    this.#rows = rows;
  }
}

/** A hash table with linear probing. A bucket contains a row number plus 1, or 0 if it is empty. */
class Table {
  readonly #hashOf: (row: number) => number;
  #buckets = new Int32Array(INITIAL_BUCKETS);
  #used = 0;

  constructor(hashOf: (row: number) => number) {
    this.#hashOf = hashOf;
  }

  get bytes(): number {
    return this.#buckets.byteLength;
  }

  first(hash: number): number {
    return hash & (this.#buckets.length - 1);
  }

  after(bucket: number): number {
    return (bucket + 1) & (this.#buckets.length - 1);
  }

  at(bucket: number): number {
    return this.#buckets[bucket] as number;
  }

  put(bucket: number, value: number): void {
    if (this.#buckets[bucket] === 0) this.#used++;
    this.#buckets[bucket] = value;
    if (this.#used * 2 > this.#buckets.length) this.#grow();
  }

  clear(): void {
    this.#used = 0;
    // Shrink again, or one wide layer would make clearing slow for all later ones.
    if (this.#buckets.length > INITIAL_BUCKETS) this.#buckets = new Int32Array(INITIAL_BUCKETS);
    else this.#buckets.fill(0);
  }

  #grow(): void {
    const old = this.#buckets;
    this.#buckets = new Int32Array(old.length * 4);
    for (const value of old) {
      if (value === 0) continue;
      let bucket = this.first(this.#hashOf(value - 1));
      while (this.#buckets[bucket] !== 0) bucket = this.after(bucket);
      this.#buckets[bucket] = value;
    }
  }
}
