import { showName } from '../base/escape.js';
import { type TimeFormat, timeFormat } from '../base/format.js';
import { type Part, say, type Sentence, valuePart } from '../base/sentence.js';
import { actorOf, formatKeyValue, formatOperation, keysOf, showKey, showValue } from '../history/describe.js';
import type { Value } from '../history/event.js';
import type { History, Operation } from '../history/operation.js';
import type { Anomaly, Facts, Reason, Relation } from './anomaly.js';

/** The explanation of an anomaly, and how the order of versions is known. */
export interface Narrative {
  readonly sentence: Sentence;
  readonly order?: Sentence | undefined;
}

/** How the anomalies of one kind are told. */
export interface AnomalyDescription<Payload = Facts> {
  /** Name of the object that an anomaly is about, where the history gives it none. Default: `the register`. */
  readonly object?: string | ((explainer: Explainer) => string);
  /**
   * Returns the title of an anomaly, such as `Stale read of x`.
   * @param key the key, the keys, or the object that it is about
   */
  readonly headline: (key: string, anomaly: Anomaly) => string;
  /** Explains an anomaly; returns undefined if it does not have the operations expected for its kind. */
  explain(this: void, explainer: Explainer<Payload>): Narrative | undefined;
}

/** An anomaly with its operations and the words for them, from which its explanation is built. */
export class Explainer<Payload = Facts> {
  readonly anomaly: Anomaly;
  /** The anomaly's payload, typed by its kind. */
  readonly facts: Payload;
  /** The operations in the order of the explanation, without those that the history does not contain. */
  readonly operations: readonly Operation[];
  /** Time format in which all times of this anomaly look different. */
  readonly times: TimeFormat;
  readonly #object: AnomalyDescription['object'] & {};
  readonly #byIndex: ReadonlyMap<number, Operation>;

  constructor(
    anomaly: Anomaly,
    history: History,
    { object = 'the register' }: Partial<AnomalyDescription> = {},
  ) {
    this.anomaly = anomaly;
    this.facts = anomaly.facts as Payload;
    this.#object = object;
    const indexes = [...anomaly.operations, ...anomaly.relations.flatMap(({ from, to }) => [from, to])];
    this.#byIndex = operationsAt(history, new Set(indexes));
    this.operations = anomaly.operations.flatMap((index) => this.#byIndex.get(index) ?? []);
    this.times = timeFormat(
      this.operations.flatMap(({ invokedAt, completedAt }) => [invokedAt, completedAt]),
    );
  }

  operation(index: number | undefined): Operation | undefined {
    return index === undefined ? undefined : this.#byIndex.get(index);
  }

  relations(reason: Reason): readonly Relation[] {
    return this.anomaly.relations.filter((relation) => relation.reason === reason);
  }

  /** Returns the write whose value a read returned; undefined for the initial value. */
  sourceOf(read: Operation, key = this.anomaly.key): Operation | undefined {
    return this.relations('wr')
      .filter(({ to }) => to === read.index)
      .map(({ from }) => this.operation(from))
      .find((write) => write !== undefined && (key === undefined || write.key === key));
  }

  /**
   * The contradiction in which the explanation ends: a read, and the write that it should have returned or a newer one.
   */
  get conclusion(): { readonly read: Operation; readonly newer: Operation } | undefined {
    const relation = this.relations('rw').at(-1);
    const read = this.operation(relation?.from);
    const newer = this.operation(relation?.to);
    return read && newer && { read, newer };
  }

  /** Name of the object that the anomaly is about, where the history gives it none. */
  get object(): string {
    return typeof this.#object === 'function' ? this.#object(this as Explainer) : this.#object;
  }

  /** Name of the anomaly's key, shortened for people. */
  get key(): Part {
    return valuePart(this.anomaly.key === undefined ? this.object : showKey(this.anomaly.key));
  }

  /** Keys that the anomaly is about. */
  get keys(): ReadonlySet<string> {
    const { key } = this.anomaly;
    if (key !== undefined) return new Set([key]);
    return new Set(
      this.operations.flatMap((operation) => (operation.key === undefined ? [] : [operation.key])),
    );
  }

  /** Returns a number or value that the checker recorded with the anomaly; `null` where it is missing. */
  fact(name: string): Value {
    return this.anomaly.facts[name] ?? null;
  }

  /** Formats a value, such as `17`, and marks it as data. */
  value(value: Value): Part {
    return valuePart(showValue(value, 32));
  }

  /** Formats a key with its value, such as `x=17`, with a reference to an operation. */
  pair(value: Value, operation?: Operation, key = this.anomaly.key): Part {
    return { ...valuePart(formatKeyValue(key, value, 32)), ...(operation && { operation: operation.index }) };
  }

  /** Describes an operation, such as `write x=17`, with a reference to it. */
  what(operation: Operation): Part {
    const text = formatOperation(operation, { length: 32, keys: this.keys });
    // "holds x=1" needs the replica as its subject; elsewhere it is called an answer.
    const noun = operation.f === 'inspect' ? text.replace(/^holds /, 'answer ') : text;
    return { text: noun, tone: 'value', operation: operation.index };
  }

  /** Describes an operation with its client, such as `client 3's write x=17`, with a reference to it. */
  whose(operation: Operation): Sentence {
    return say`${theActor(operation)}'s ${this.what(operation)}`;
  }

  at(ns: number): string {
    return this.times.instant(ns);
  }

  /** Returns `acknowledged at 1.204 s`, or the words for a write of unknown outcome. */
  acknowledged(write: Operation): string {
    if (write.type === 'ok') return `acknowledged at ${this.at(write.completedAt)}`;
    return `invoked at ${this.at(write.invokedAt)}, its outcome unknown`;
  }
}

/** Names who invoked an operation: `client 3`, `the final reader at n2`, `the quorum reader at n2`, `replica n2`. */
export function theActor(operation: Operation): string {
  const actor = actorOf(operation);
  return actor.replace(/^(final|quorum) reader /, 'the $1 reader at ');
}

/** Like `theActor`, for the beginning of a sentence. */
export function openingActor(operation: Operation): string {
  const actor = theActor(operation);
  return actor.charAt(0).toUpperCase() + actor.slice(1);
}

/** Returns the value that an operation returned for a key. */
export function returnedBy({ f, output }: Operation, key: string | undefined): Value {
  if ((f !== 'multi-read' && f !== 'inspect') || key === undefined) return output;
  if (typeof output !== 'object' || output === null || Array.isArray(output)) return null;
  const entry = Object.hasOwn(output, key)
    ? ((output as { readonly [key: string]: Value })[key] ?? null)
    : null;
  if (f === 'inspect' && typeof entry === 'object' && entry !== null && 'value' in entry) {
    return (entry as { readonly value: Value }).value;
  }
  return entry;
}

/** Returns the verb for a read: `read`, or `held` for the state of a replica. */
export function verbOf({ f }: Operation): string {
  return f === 'inspect' ? 'held' : 'read';
}

/** Returns ` together with y and z` for a read of several keys. */
export function companions(read: Operation, key: string | undefined): string {
  if (read.f !== 'multi-read') return '';
  const others = keysOf(read).filter((other) => other !== key);
  if (others.length === 0) return '';
  if (others.length > 3) return ` together with ${others.length} other keys`;
  const names = others.map((name) => showName(name));
  return ` together with ${names.length > 1 ? `${names.slice(0, -1).join(', ')} and ${names.at(-1) ?? ''}` : (names[0] ?? '')}`;
}

/** Finds operations by their indexes. They are sorted by index, so each is found by binary search. */
function operationsAt({ operations }: History, indexes: ReadonlySet<number>): Map<number, Operation> {
  const found = new Map<number, Operation>();
  for (const index of indexes) {
    let low = 0;
    let high = operations.length;
    while (low < high) {
      const middle = (low + high) >>> 1;
      if ((operations[middle] as Operation).index < index) low = middle + 1;
      else high = middle;
    }
    const operation = operations[low];
    if (operation?.index === index) found.set(index, operation);
  }
  return found;
}

/**
 * Explains from real time why one version is older than another: its write was acknowledged, or its value was read,
 * before the other write began.
 * @param older the write of the older version; undefined for the initial value
 */
export function olderByRealTime(
  explainer: Explainer,
  older: Operation | undefined,
  newer: Operation,
): Sentence {
  const key = newer.key ?? explainer.anomaly.key;
  if (!older) {
    return say`No order of versions is assumed beyond that every write is newer than a key's initial value, ${explainer.value(null)}.`;
  }
  const began = explainer.at(newer.invokedAt);
  const claim = say`The order of versions comes from real time: ${explainer.pair(older.input, older, key)} is older than ${explainer.pair(newer.input, newer, key)}, because`;
  if (older.completedIndex < newer.index && older.type === 'ok') {
    return say`${claim} its write was acknowledged at ${explainer.at(older.completedAt)}, before the other write began${began === explainer.at(older.completedAt) ? ', right after that' : ` at ${began}`}.`;
  }
  const reader = readerBetween(explainer, older, newer);
  if (!reader) return say`${claim} it had certainly taken effect before the other write began at ${began}.`;
  return say`${claim} ${theActor(reader)} had already ${explainer.what(reader)} by ${explainer.at(reader.completedAt)}, before the other write began at ${began}.`;
}

/** Returns the read that returned the older version before the newer write began. */
export function readerBetween(
  explainer: Explainer,
  older: Operation,
  newer: Operation,
): Operation | undefined {
  return explainer
    .relations('wr')
    .filter(({ from }) => from === older.index)
    .map(({ to }) => explainer.operation(to))
    .find((reader) => reader !== undefined && reader.completedIndex < newer.index);
}

/** Explains the order of versions for an anomaly in which a read returned less than it should have. */
export function orderOfConclusion(explainer: Explainer): Sentence | undefined {
  const { conclusion } = explainer;
  if (!conclusion) return undefined;
  if (explainer.anomaly.versionOrder === 'replicas') {
    return say`The order of versions is the one in which the replicas themselves keep them, as the simulation recorded it.`;
  }
  const { read, newer } = conclusion;
  const newerWrite = newer.f === 'write' ? newer : explainer.sourceOf(newer);
  return newerWrite && olderByRealTime(explainer, explainer.sourceOf(read), newerWrite);
}

/** Says which older value was read, and when it had been overwritten, where that is known. */
export function olderValue(explainer: Explainer, read: Operation): Sentence {
  const { key } = explainer.anomaly;
  const value = explainer.pair(returnedBy(read, key), read);
  const source = explainer.sourceOf(read);
  if (!source) return say`${value}, as if ${explainer.key} had never been written`;
  const writer = source.process === read.process ? 'the client itself' : theActor(source);
  return say`${value}, an older version (written by ${writer}, ${explainer.acknowledged(source)})`;
}

/** Returns an object with the field `order`, or an empty one where the order is undefined. */
export function withOrder(order: Sentence | undefined): { order?: Sentence } {
  return order ? { order } : {};
}
