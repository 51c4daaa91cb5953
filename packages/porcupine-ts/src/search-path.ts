import type { Configurations } from './configurations.js';
import type { SearchOperation } from './layers.js';
import type { Walk } from './walk.js';

/**
 * Returns the operations on the way to a configuration, in the order in which they took effect. They include those that
 * the search takes without a choice: readers as soon as they fit, and overwriters that no operation saw.
 */
export function pathTo(walk: Walk, met: Configurations, row: number): number[] {
  const rows: number[] = [];
  for (let at = row; at >= 0; at = met.parent(at)) rows.push(at);
  const order = new Order(walk);
  let layer = 0;
  for (const at of rows.reverse()) {
    const taken = met.taken(at);
    if (taken >= 0) order.take(taken);
    order.read(layer, met.state(at));
    for (; layer < met.layer(at); layer++) {
      order.pass(layer);
      order.read(layer + 1, met.state(at));
    }
  }
  return order.operations;
}

/** An order of operations that is being built. */
class Order {
  readonly #walk: Walk;
  readonly #chunks: number[][] = [[]];
  readonly #isDone: Uint8Array;

  constructor(walk: Walk) {
    this.#walk = walk;
    this.#isDone = new Uint8Array(walk.operations.length);
  }

  get operations(): number[] {
    const order: number[] = [];
    for (const chunk of this.#chunks) for (const operation of chunk) order.push(operation);
    return order;
  }

  take(operation: number): void {
    // Each chunk but the first begins with an overwriter, so that an unseen one can still be inserted before the last.
    if (this.#operation(operation).role === 'overwriter') this.#chunks.push([]);
    this.#add(operation);
  }

  read(layer: number, state: number): void {
    const { readers, readersFrom } = this.#walk.layers;
    for (let i = readersFrom[layer] as number; i < (readersFrom[layer + 1] ?? 0); i++) {
      const reader = readers[i] as number;
      if (this.#isDone[reader]) continue;
      if (this.#walk.steps.next(state, this.#operation(reader).step).length > 0) this.#add(reader);
    }
  }

  /** Processes the return of an operation. If it was not taken, it has been overwritten unseen. */
  pass(layer: number): void {
    const operation = this.#walk.layers.returning[layer] as number;
    if (this.#isDone[operation]) return;
    this.#isDone[operation] = 1;
    if (!this.#operation(operation).isOptional) this.#chunks.at(-2)?.push(operation);
  }

  #add(operation: number): void {
    this.#isDone[operation] = 1;
    this.#chunks.at(-1)?.push(operation);
  }

  #operation(index: number): SearchOperation {
    return this.#walk.operations[index] as SearchOperation;
  }
}
