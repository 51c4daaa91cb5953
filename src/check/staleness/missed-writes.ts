import type { Operation } from '../../history/operation.js';
import type { Register, Version } from '../register/registers.js';
import { PrefixCounts } from './prefix-counts.js';

/** The writes that a read missed, and should have seen. */
export interface MissedSight {
  /** Number of newer writes than the returned one that were acknowledged before the read. */
  readonly count: number;
  /** The first acknowledged of these. */
  readonly first: Operation | undefined;
  /** The last-invoked write of all that were acknowledged before the read. If any write was missed, this one was. */
  readonly newest: Operation | undefined;
}

/** Counts the writes that reads of one register missed, for reads in order of invocation, in O(log n) each. */
export class MissedWrites {
  readonly #register: Register;
  /** Indexes of acknowledged versions, in the order in which they were acknowledged. */
  readonly #byAcknowledged: readonly number[];
  readonly #acknowledged: PrefixCounts;
  #count = 0;
  #newest = -1;

  constructor(register: Register) {
    this.#register = register;
    const { versions } = register;
    this.#byAcknowledged = [...versions.keys()]
      .filter((index) => (versions[index] as Version).acknowledged < Infinity)
      .sort((a, b) => (versions[a] as Version).acknowledged - (versions[b] as Version).acknowledged);
    this.#acknowledged = new PrefixCounts(versions.length);
  }

  /** Returns what a read that returned a version missed. */
  of(read: Operation, version: Version): MissedSight {
    this.#acknowledgeBefore(read.index);
    const register = this.#register;
    const older = this.#acknowledged.ofFirst(register.invokedUpTo(version.acknowledged));
    const count = this.#count - older;
    const first = count > 0 ? register.firstAcknowledgedAfter(version.acknowledged)?.write : undefined;
    return { count, first, newest: register.versions[this.#newest]?.write };
  }

  #acknowledgeBefore(moment: number): void {
    const { versions } = this.#register;
    for (; this.#count < this.#byAcknowledged.length; this.#count++) {
      const next = this.#byAcknowledged[this.#count] as number;
      if ((versions[next] as Version).acknowledged > moment) break;
      this.#acknowledged.add(next);
      this.#newest = Math.max(this.#newest, next);
    }
  }
}
