// Indexes a history of read/write registers, once for all register checkers.
//
// Every value is written at most once per key, so a read identifies the write that it observed. Each write creates a
// version. Its zone (Gibbons and Korach, "Testing shared memories", SIAM J. Comput. 1997) extends from the first
// completion to the last invocation among the write and its reads. Times are event indexes, so they never tie.
//
// Reading order: this file, `register-checker.ts`, then `regular-register.ts`, `linearizability.ts` and `integrity.ts`.
// `../session/`, `../replication/`, `../causal/` and `../staleness/` use the same index.

import { lowerBound, upperBound } from '../../base/binary-search.js';
import { memoize } from '../../base/memoize.js';
import { corruptedNodes } from '../../history/corrupted-nodes.js';
import { describePosition, HistoryError, positionOf, type Value } from '../../history/event.js';
import { formatJson } from '../../history/json.js';
import type { History, Operation } from '../../history/operation.js';
import { type Inspection, inspectionsOf, outputByKey } from '../core/inspection.js';
import { contentOf } from '../core/values.js';

/** A map keyed by history values, in which collections with the same content are the same key. */
export class ByValue<Item> {
  /** Numeric keys that were added in ascending order, as most written values are. They need no hash table. */
  readonly #ascending: number[] = [];
  readonly #ascendingItems: Item[] = [];
  readonly #scalars = new Map<Value, Item>();
  #collections: Map<string, Item> | undefined;

  get #greatest(): number {
    return this.#ascending.at(-1) ?? -Infinity;
  }

  get(value: Value): Item | undefined {
    if (typeof value === 'object' && value !== null) return this.#collections?.get(contentOf(value));
    if (typeof value !== 'number') return this.#scalars.get(value);
    if (value > this.#greatest) return undefined;
    const index = lowerBound(this.#ascending, value);
    return this.#ascending[index] === value ? this.#ascendingItems[index] : this.#scalars.get(value);
  }

  /** Adds an item for a value that has none yet. */
  add(value: Value, item: Item): void {
    if (typeof value === 'object' && value !== null)
      (this.#collections ??= new Map()).set(contentOf(value), item);
    else if (typeof value === 'number' && value > this.#greatest) {
      this.#ascending.push(value);
      this.#ascendingItems.push(item);
    } else this.#scalars.set(value, item);
  }
}

class RepeatedValueError extends HistoryError {}

/** The initial value of a register, or a value that was written to it. */
export interface Version {
  readonly register: Register;
  /** The write, or undefined for the initial value. */
  readonly write: Operation | undefined;
  readonly value: Value;
  /** The index in `Registers.versions`, or -1 for the initial value and failed writes. */
  position: number;
  /** When the write was invoked; -Infinity for the initial value. */
  readonly invoked: number;
  /** When the write was acknowledged; -Infinity for the initial value, Infinity if it never was. */
  readonly acknowledged: number;
  /** The first completion among the write and its reads. The write had taken effect by then. */
  firstSeen: number;
  /** The read that completed at `firstSeen`, unless the write did. */
  firstReader: Operation | undefined;
  /** The last invocation among the write and its reads. */
  lastInvoked: number;
  /** The read that was invoked last, unless the write was. */
  lastReader: Operation | undefined;
}

/** A placeholder for times. If a field has only ever held numbers, Infinity makes V8 box every one of its values. */
const UNSET = undefined as unknown as number;

/** Uses an object literal, because V8 pretenures long-lived literals but would copy each class instance twice. */
function newVersion(register: Register, write: Operation | undefined): Version {
  const version = {
    register,
    write,
    value: write ? write.input : null,
    position: -1,
    invoked: UNSET,
    acknowledged: UNSET,
    firstSeen: UNSET,
    firstReader: undefined,
    lastInvoked: UNSET,
    lastReader: undefined,
  };
  version.invoked = version.lastInvoked = write ? write.index : -Infinity;
  version.acknowledged = version.firstSeen = write ? write.completedIndex : -Infinity;
  return version;
}

function recordRead(version: Version, read: Operation): void {
  if (read.completedIndex < version.firstSeen) {
    version.firstSeen = read.completedIndex;
    version.firstReader = read;
  }
  if (read.index > version.lastInvoked) {
    version.lastInvoked = read.index;
    version.lastReader = read;
  }
}

/**
 * Returns whether `a` precedes `b` in every write order that respects real time.
 *
 * An indeterminate write is not older than any other, even after a client has read it. A store without read repair may
 * return such a value, lose it, and return it again after a later write. `tookEffectBefore` rules that out.
 */
export const isOlder = (a: Version, b: Version): boolean => a.acknowledged < b.invoked;

/** Returns whether `a` must precede `b`, assuming that each write takes effect once, for all readers. */
export const tookEffectBefore = (a: Version, b: Version): boolean => a.firstSeen < b.invoked;

/** The number of nearby versions that lookups try first. */
const NEAR = 4;

/** One key and its versions. */
export class Register {
  readonly key: string | undefined;
  /** The index among the history's registers. */
  readonly number: number;
  readonly initial: Version = newVersion(this, undefined);
  /** The versions of acknowledged and indeterminate writes, in invocation order. */
  readonly versions: Version[] = [];
  readonly #byValue = new ByValue<Version>();
  /** `Version.invoked` of each of `versions`. */
  readonly #invoked: number[] = [];
  #lastCount = 0;
  #earliestAcknowledged: Version[] | undefined;
  #earliestSeen: Version[] | undefined;

  constructor(key: string | undefined, number: number) {
    this.key = key;
    this.number = number;
    this.#byValue.add(null, this.initial);
  }

  /** Returns the version with a value, even if its write failed. */
  find(value: Value): Version | undefined {
    return this.#byValue.get(value);
  }

  /** Like `find`, but faster if the value was written shortly before `time`, as most values that are read were. */
  findRecent(value: Value, time: number): Version | undefined {
    const count = this.invokedUpTo(time);
    for (let i = count - 1; i >= 0 && i >= count - NEAR; i--) {
      if ((this.versions[i] as Version).value === value) return this.versions[i];
    }
    return this.find(value);
  }

  /**
   * Adds a write. Writes must be added in invocation order.
   * @throws HistoryError if the value was written before
   */
  write(operation: Operation): Version {
    const { input } = operation;
    const earlier = this.find(input);
    if (earlier) {
      const name = this.key === undefined ? 'the register' : formatJson(this.key);
      const conflict = earlier.write
        ? `also written on ${describePosition(positionOf(earlier.write))}`
        : 'its initial value';
      throw new RepeatedValueError(
        positionOf(operation),
        `this write gives ${name} the value ${formatJson(input)}, which is ${conflict}. Reads are matched to writes by value, so each value must be written only once per key.`,
      );
    }
    const version = newVersion(this, operation);
    this.#byValue.add(input, version);
    if (operation.type === 'fail') return version;
    this.versions.push(version);
    this.#invoked.push(version.invoked);
    return version;
  }

  /** Returns the first version to be acknowledged among those invoked after a time, if any. */
  firstAcknowledgedAfter(time: number): Version | undefined {
    this.#earliestAcknowledged ??= suffixMinima(this.versions, ({ acknowledged }) => acknowledged);
    const found = this.#earliestAcknowledged[this.invokedUpTo(time)];
    return found && found.acknowledged < Infinity ? found : undefined;
  }

  /** Returns the first version known to have taken effect among those invoked after a time, if any. */
  firstSeenAfter(time: number): Version | undefined {
    this.#earliestSeen ??= suffixMinima(this.versions, ({ firstSeen }) => firstSeen);
    const found = this.#earliestSeen[this.invokedUpTo(time)];
    return found && found.firstSeen < Infinity ? found : undefined;
  }

  /** Returns the number of versions invoked up to a time. */
  invokedUpTo(time: number): number {
    const invoked = this.#invoked;
    if (time === -Infinity) return 0;
    // Checkers scan in time order, so the result is usually close to the previous one.
    let low = this.#lastCount - NEAR;
    let high = this.#lastCount + NEAR;
    if (low <= 0 || (invoked[low - 1] as number) > time) low = 0;
    if (high >= invoked.length || (invoked[high] as number) <= time) high = invoked.length;
    return (this.#lastCount = upperBound(invoked, time, low, high));
  }
}

/** Returns, for each index, the earliest version from there to the end. */
function suffixMinima(versions: readonly Version[], timeOf: (version: Version) => number): Version[] {
  const minima = [...versions];
  for (let i = minima.length - 2; i >= 0; i--) {
    const later = minima[i + 1] as Version;
    if (timeOf(later) < timeOf(minima[i] as Version)) minima[i] = later;
  }
  return minima;
}

/** The result of a successful read for one key. A multi-key read has one per key. */
export interface Read {
  readonly operation: Operation;
  readonly register: Register;
  readonly value: Value;
  /** The version that was read, or undefined if no write could have produced the value. */
  readonly version: Version | undefined;
}

/** A history indexed by register. All lists are in invocation order. */
export interface Registers {
  readonly byKey: ReadonlyMap<string | undefined, Register>;
  /** The versions of all acknowledged and indeterminate writes. */
  readonly versions: readonly Version[];
  readonly reads: readonly Read[];
  readonly inspections: readonly Inspection[];
  /** The nodes that received requests. */
  readonly nodes: ReadonlySet<string>;
  /** The nodes whose files were corrupted. */
  readonly corrupted: ReadonlySet<string>;
}

/**
 * Returns the cached register index of a history.
 * @throws HistoryError if a write repeats a value of its key, including the initial null, or a result is malformed
 */
export const registersOf = memoize((history: History): Registers =>
  buildRegisters(history.operations, corruptedNodes(history)),
);

/** Like `registersOf`, but returns undefined if a value is repeated. */
export function uniqueValueRegisters(history: History): Registers | undefined {
  try {
    return registersOf(history);
  } catch (error) {
    if (error instanceof RepeatedValueError) return undefined;
    throw error;
  }
}

/** Indexes operations, which must be in invocation order. */
export function buildRegisters(
  operations: readonly Operation[],
  corrupted: ReadonlySet<string> = new Set(),
): Registers {
  const byKey = new Map<string | undefined, Register>();
  const registerOf = (key: string | undefined): Register => {
    let register = byKey.get(key);
    if (!register) byKey.set(key, (register = new Register(key, byKey.size)));
    return register;
  };

  const nodes = new Set<string>();
  const versions: Version[] = [];
  for (const operation of operations) {
    if (operation.node !== undefined) nodes.add(operation.node);
    if (operation.f !== 'write') continue;
    const version = registerOf(operation.key).write(operation);
    if (operation.type !== 'fail') version.position = versions.push(version) - 1;
  }

  const reads: Read[] = [];
  const addRead = (operation: Operation, key: string | undefined, value: Value): void => {
    const register = registerOf(key);
    const found = register.findRecent(value, operation.index);
    const version = isVisibleTo(found?.write, operation) ? found : undefined;
    if (version) recordRead(version, operation);
    reads.push({ operation, register, value, version });
  };
  for (const operation of operations) {
    if (operation.type !== 'ok') continue;
    if (operation.f === 'read') addRead(operation, operation.key, operation.output);
    else if (operation.f === 'multi-read') {
      for (const [key, value] of Object.entries(outputByKey(operation))) addRead(operation, key, value);
    }
  }

  const inspections = inspectionsOf(operations);
  for (const { values } of inspections) for (const key of values.keys()) registerOf(key);
  return { byKey, versions, reads, inspections, nodes, corrupted };
}

/** Returns whether a read could have observed a write, or the initial value if `write` is undefined. */
export const isVisibleTo = (write: Operation | undefined, read: Operation): boolean =>
  !write || (write.type !== 'fail' && write.index < read.completedIndex);
