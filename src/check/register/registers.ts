import { lowerBound } from '../../base/binary-search.js';
import { memoize } from '../../base/memoize.js';
import { describePosition, HistoryError, positionOf, type Value } from '../../history/event.js';
import { formatJson } from '../../history/json.js';
import type { History, Operation } from '../../history/operation.js';
import { fieldsOf, type Inspection, inspectionsOf } from '../core/inspection.js';
import { contentOf } from '../core/values.js';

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

/**
 * Thrown when a value is written to a register a second time, because a read's value then does not identify the write
 * that it has seen.
 */
export class RepeatedValueError extends HistoryError {}

/**
 * A value of a register: its initial one, or one that a write gave it. All times are indexes of events, which decide
 * the order of operations.
 */
export interface Version {
  readonly register: Register;
  /** The write; undefined for the initial value. */
  readonly write: Operation | undefined;
  readonly value: Value;
  /** Index among the versions of all registers, in order of invocation; -1 for the initial value and failed writes. */
  place: number;
  /** Time at which the write was invoked; -Infinity for the initial value. */
  readonly invoked: number;
  /** Time at which the write was acknowledged; -Infinity for the initial value, Infinity if it never was. */
  readonly acknowledged: number;
  /**
   * Time at which the write had certainly taken effect: it was acknowledged, or a read that returned its value ended.
   */
  firstSeen: number;
  /** The read that ended at `firstSeen`; undefined if the write was acknowledged then. */
  firstReader: Operation | undefined;
  /** The last invocation among the write and the reads that returned its value. */
  lastAsked: number;
  /** The read that was invoked at `lastAsked`, if it is a read. */
  lastReader: Operation | undefined;
}

/** First value of the times of a version. In a field that has held only numbers, Infinity makes V8 store each one separately. */
const UNSET = undefined as unknown as number;

/** Makes a version. V8 learns that such literals live long, whereas it would copy each instance of a class twice. */
function newVersion(register: Register, write: Operation | undefined): Version {
  const version = {
    register,
    write,
    value: write ? write.input : null,
    place: -1,
    invoked: UNSET,
    acknowledged: UNSET,
    firstSeen: UNSET,
    firstReader: undefined,
    lastAsked: UNSET,
    lastReader: undefined,
  };
  version.invoked = version.lastAsked = write ? write.index : -Infinity;
  version.acknowledged = version.firstSeen = write ? write.completedIndex : -Infinity;
  return version;
}

/** Records a read that returned a version. Reads must come in order of invocation. */
export function noteRead(version: Version, read: Operation): void {
  if (read.completedIndex < version.firstSeen) {
    version.firstSeen = read.completedIndex;
    version.firstReader = read;
  }
  if (read.index > version.lastAsked) {
    version.lastAsked = read.index;
    version.lastReader = read;
  }
}

/**
 * Returns whether `a` is older than `b` in every order of writes that respects real time: the write of `a` was
 * acknowledged before that of `b` was invoked.
 *
 * A write of unknown outcome may take effect at any time after its invocation, so its value is not older than any
 * other, even if a client has read it. A store without write-back may show such a value, lose it, and show it again
 * after a write that never met it. (If that is forbidden too, see `tookEffectBefore`.)
 *
 * The system's own order, for example by skewed clocks, may differ from real time; then it violates real time.
 */
export function isOlder(a: Version, b: Version): boolean {
  return a.acknowledged < b.invoked;
}

/**
 * Returns whether the write of `a` must have taken effect before that of `b`, given that a write takes effect once, for
 * all readers: `a` had been acknowledged, or returned by a read, before the write of `b` was invoked.
 */
export function tookEffectBefore(a: Version, b: Version): boolean {
  return a.firstSeen < b.invoked;
}

/** Number of versions on each side of the last answer among which a search begins. */
const NEAR = 4;

/** One key with all its versions. */
export class Register {
  readonly key: string | undefined;
  /** Index among the registers of the history. */
  readonly number: number;
  readonly initial: Version = newVersion(this, undefined);
  /** Versions of writes that may have taken effect, in order of invocation, without the initial one. */
  readonly versions: Version[] = [];
  /** Versions by value, including those of failed writes. */
  readonly #byValue = new ByValue<Version>();
  /** Times at which the writes of `versions` were invoked. */
  readonly #invoked: number[] = [];
  #lastCount = 0;
  #earliest: { acknowledged: Version[]; seen: Version[] } | undefined;

  constructor(key: string | undefined, number: number) {
    this.key = key;
    this.number = number;
    this.#byValue.add(null, this.initial);
  }

  /** Returns the version with this value, even if its write failed. */
  find(value: Value): Version | undefined {
    return this.#byValue.get(value);
  }

  /** Returns the same as `find`, and sooner if the value is that of one of the last writes invoked up to a time, as most that are read are. */
  findRecent(value: Value, moment: number): Version | undefined {
    const count = this.invokedUpTo(moment);
    for (let i = count - 1; i >= 0 && i >= count - NEAR; i--) {
      if ((this.versions[i] as Version).value === value) return this.versions[i];
    }
    return this.find(value);
  }

  /**
   * Adds a write. Writes must come in order of invocation.
   * @throws RepeatedValueError when its value was written before
   */
  write(operation: Operation): Version {
    const { input } = operation;
    const other = this.find(input);
    if (other) {
      throw new RepeatedValueError(
        positionOf(operation),
        `this write gives ${this.key === undefined ? 'the register' : formatJson(this.key)} the value ${formatJson(input)}, which is ${
          other.write ? `also written on ${describePosition(positionOf(other.write))}` : 'its initial value'
        }. Reads are matched with writes by their values, so each value must be written only once per key.`,
      );
    }
    const version = newVersion(this, operation);
    this.#byValue.add(input, version);
    if (operation.type === 'fail') return version;
    this.versions.push(version);
    this.#invoked.push(version.invoked);
    return version;
  }

  /**
   * Of the versions whose writes were invoked after a time, returns the one that was acknowledged first, if any was.
   */
  firstAcknowledgedAfter(moment: number): Version | undefined {
    const found = this.#earliestFrom().acknowledged[this.invokedUpTo(moment)];
    return found && found.acknowledged < Infinity ? found : undefined;
  }

  /**
   * Of the versions whose writes were invoked after a time, returns the one that had certainly taken effect first, if
   * any had.
   */
  firstSeenAfter(moment: number): Version | undefined {
    const found = this.#earliestFrom().seen[this.invokedUpTo(moment)];
    return found && found.firstSeen < Infinity ? found : undefined;
  }

  /** Returns the number of versions whose writes were invoked up to a time. */
  invokedUpTo(moment: number): number {
    const invoked = this.#invoked;
    if (moment === -Infinity) return 0;
    // Checkers go through time, so the answer is mostly close to the last one.
    let low = this.#lastCount - NEAR;
    let high = this.#lastCount + NEAR;
    if (low <= 0 || (invoked[low - 1] as number) > moment) low = 0;
    if (high >= invoked.length || (invoked[high] as number) <= moment) high = invoked.length;
    while (low < high) {
      const middle = (low + high) >>> 1;
      if ((invoked[middle] as number) > moment) high = middle;
      else low = middle + 1;
    }
    return (this.#lastCount = low);
  }

  /** Returns, for each index, the earliest of the versions from there to the end. */
  #earliestFrom(): { acknowledged: Version[]; seen: Version[] } {
    if (this.#earliest) return this.#earliest;
    const acknowledged = [...this.versions];
    const seen = [...this.versions];
    for (let i = this.versions.length - 2; i >= 0; i--) {
      const later = acknowledged[i + 1] as Version;
      if (later.acknowledged < (acknowledged[i] as Version).acknowledged) acknowledged[i] = later;
      const laterSeen = seen[i + 1] as Version;
      if (laterSeen.firstSeen < (seen[i] as Version).firstSeen) seen[i] = laterSeen;
    }
    this.#earliest = { acknowledged, seen };
    return this.#earliest;
  }
}

/** The result of an acknowledged read for one key; a read of several keys has one for each of them. */
export interface Read {
  readonly operation: Operation;
  readonly register: Register;
  readonly value: Value;
  /** The version that was read; undefined if no write can have produced the value. Then `write` gives details. */
  readonly version: Version | undefined;
  /** The write of this value, even if it failed or was invoked only after the read had ended. */
  readonly write: Operation | undefined;
}

/** A history sorted by registers, from which all checkers of registers start. */
export interface Registers {
  readonly byKey: ReadonlyMap<string | undefined, Register>;
  /**
   * Versions that may exist, because their writes were acknowledged or have an unknown outcome, in order of invocation.
   */
  readonly versions: readonly Version[];
  /** Reads in order of invocation. */
  readonly reads: readonly Read[];
  /** Acknowledged inspections of the final phase, in order of invocation. */
  readonly inspections: readonly Inspection[];
  /** All nodes to which clients spoke. */
  readonly nodes: ReadonlySet<string>;
}

/**
 * Returns the registers of a history, which are built once for all checkers.
 *
 * Every written value must be unique within its key, and differ from the initial value `null`, because reads and writes
 * are matched by their values.
 * @throws HistoryError when a value is written twice, or a result does not have the form that its operation requires
 */
export const registersOf = memoize((history: History): Registers => buildRegisters(history.operations));

/** Returns the registers of a history, or undefined if a value is written twice, so that reads do not tell of which write. */
export function uniqueValueRegisters(history: History): Registers | undefined {
  try {
    return registersOf(history);
  } catch (error) {
    if (error instanceof RepeatedValueError) return undefined;
    throw error;
  }
}

/** Returns the registers of operations, which must be in order of invocation. */
export function buildRegisters(operations: readonly Operation[]): Registers {
  const builder = new Builder();
  for (const operation of operations) builder.addWrites(operation);
  for (const operation of operations) builder.addReads(operation);
  builder.addInspections(inspectionsOf(operations));
  return builder;
}

class Builder implements Registers {
  readonly byKey = new Map<string | undefined, Register>();
  readonly versions: Version[] = [];
  readonly reads: Read[] = [];
  readonly inspections: Inspection[] = [];
  readonly nodes = new Set<string>();

  addWrites(operation: Operation): void {
    if (operation.node !== undefined) this.nodes.add(operation.node);
    if (operation.f !== 'write') return;
    const version = this.#register(operation.key).write(operation);
    if (operation.type === 'fail') return;
    version.place = this.versions.length;
    this.versions.push(version);
  }

  addReads(operation: Operation): void {
    const { f, type } = operation;
    switch (f) {
      case 'write':
        return;
      case 'read':
        if (type === 'ok') this.#read(operation, operation.key, operation.output);
        return;
      case 'multi-read':
        if (type !== 'ok') return;
        for (const [key, value] of Object.entries(fieldsOf(operation))) this.#read(operation, key, value);
        return;
    }
  }

  addInspections(inspections: readonly Inspection[]): void {
    this.inspections.push(...inspections);
    for (const { values } of inspections) for (const key of values.keys()) this.#register(key);
  }

  #register(key: string | undefined): Register {
    let register = this.byKey.get(key);
    if (!register) {
      register = new Register(key, this.byKey.size);
      this.byKey.set(key, register);
    }
    return register;
  }

  #read(operation: Operation, key: string | undefined, value: Value): void {
    const register = this.#register(key);
    const found = register.findRecent(value, operation.index);
    const write = found?.write;
    const possible = !write || (write.type !== 'fail' && write.index < operation.completedIndex);
    const version = possible ? found : undefined;
    if (version) noteRead(version, operation);
    this.reads.push({ operation, register, value, version, write });
  }
}
