import type { Value } from '../../history/event.js';
import { formatJson } from '../../history/format-json.js';
import type { Operation } from '../../history/operation.js';
import { HistoryError } from '../../history/pair.js';
import { describePosition, placeOf } from '../../history/source-place.js';
import { ByValue } from './by-value.js';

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
        placeOf(operation),
        `this write gives ${this.key === undefined ? 'the register' : formatJson(this.key)} the value ${formatJson(input)}, which is ${
          other.write ? `also written on ${describePosition(placeOf(other.write))}` : 'its initial value'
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
