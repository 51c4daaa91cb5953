import type { Scalar } from 'porcupine-ts';
import { completionPositionOf, HistoryError, isList, positionOf, type Value } from '../../history/event.js';
import { formatJson } from '../../history/json.js';
import type { History, Operation } from '../../history/operation.js';
import { scalarOf } from '../core/values.js';

export const enqueuing = ['enqueue', 'offer', 'put', 'send'];
export const dequeuing = ['dequeue', 'poll', 'take', 'receive'];
/** Names of operations that remove all items and answer them as a list. */
export const draining = ['drain'];

/** The operations on one value in a queue. */
export interface QueueItem {
  readonly value: Value;
  /** All its enqueues that did not fail, in order of invocation. */
  readonly enqueues: Operation[];
  /** Its first enqueue that failed. */
  failed?: Operation;
  /** The operations that removed it, one entry for each copy. */
  readonly takers: Operation[];
}

/** The operations on one queue, by item. */
export interface QueueHistory {
  /** The queue's key, if it has one. */
  readonly about: { readonly key?: string };
  readonly items: readonly QueueItem[];
  /** Maximum number of items that dequeues of unknown outcome may have removed; infinite if a drain has one. */
  readonly unknownTakers: number;
  /** The last-invoked dequeue or drain that found the queue empty or left it empty. */
  readonly lastEmpty?: Operation;
}

/**
 * Sorts a history of queues by key and by item, in linear time.
 * @throws HistoryError when null was enqueued, which stands for "empty", or a drain did not answer a list
 */
export function queuesOf({ operations }: History): QueueHistory[] {
  const queues = new Map<string | undefined, QueueBuilder>();
  for (const operation of operations) {
    let queue = queues.get(operation.key);
    if (!queue) queues.set(operation.key, (queue = new QueueBuilder(operation.key)));
    if (enqueuing.includes(operation.f)) queue.enqueued(operation);
    if (dequeuing.includes(operation.f))
      queue.taken(operation, operation.output === null ? [] : [operation.output]);
    if (draining.includes(operation.f)) queue.drained(operation);
  }
  return [...queues.values()];
}

class QueueBuilder implements QueueHistory {
  readonly about: { readonly key?: string };
  unknownTakers = 0;
  lastEmpty?: Operation;
  readonly #items = new Map<Scalar, QueueItem>();

  constructor(key: string | undefined) {
    this.about = key === undefined ? {} : { key };
  }

  get items(): readonly QueueItem[] {
    return [...this.#items.values()];
  }

  enqueued(operation: Operation): void {
    if (operation.input === null) {
      throw new HistoryError(
        positionOf(operation),
        `expected this ${operation.f} to have a value other than null, which stands for "empty".`,
      );
    }
    const item = this.#item(operation.input);
    if (operation.type === 'fail') item.failed ??= operation;
    else item.enqueues.push(operation);
  }

  taken(operation: Operation, values: readonly Value[]): void {
    if (operation.type === 'info') this.unknownTakers++;
    if (operation.type !== 'ok') return;
    for (const value of values) this.#item(value).takers.push(operation);
    if (values.length === 0) this.lastEmpty = operation;
  }

  drained(operation: Operation): void {
    if (operation.type === 'info') this.unknownTakers = Infinity;
    if (operation.type !== 'ok') return;
    if (!isList(operation.output)) {
      throw new HistoryError(
        completionPositionOf(operation),
        `expected the answer of this ${operation.f} to be a list of all that it took, but it is ${formatJson(operation.output)}.`,
      );
    }
    this.taken(operation, operation.output);
    this.lastEmpty = operation;
  }

  #item(value: Value): QueueItem {
    const name = scalarOf(value);
    let item = this.#items.get(name);
    if (!item) this.#items.set(name, (item = { value, enqueues: [], takers: [] }));
    return item;
  }
}
