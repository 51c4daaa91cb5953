import type { Integer } from 'porcupine-ts';
import { isMap } from '../../history/event.js';
import type { Operation } from '../../history/operation.js';
import { inEventOrder } from '../core/event-order.js';

const acquiring = ['acquire', 'lock'];
const releasing = ['release', 'unlock'];

/** Names of the operations of locks and of the resources that they protect. */
export const lockOperations = [...acquiring, ...releasing, 'fenced-write', 'read'];

/** The time from an acknowledged acquire until the beginning of its release. */
export interface Hold {
  readonly acquire: Operation;
  readonly token: Integer | undefined;
  release?: Operation;
}

/** Two holds of a lock that contradict each other, the earlier one first. */
export interface HoldPair {
  readonly hold: Hold;
  readonly other: Hold;
}

/** The holds of a lock. */
export class Lock {
  /**
   * Acquires of a lock that another process had, or had certainly given back. After a release of unknown outcome
   * both a lock that is given and one that is not are right, unless it was asked for earlier.
   */
  readonly passedOn: Operation[] = [];
  /** Number of tokens that came after another. */
  tokens = 0;
  /** True once a process has released the lock without holding it. */
  isOwnerless = false;
  /** Holds by process, in the order in which they began. */
  readonly #held = new Map<number, Hold>();
  /** The hold with the greatest token, of those that have ended. */
  #greatest: Hold | undefined;
  /** The hold that ended last. */
  #last: Hold | undefined;
  /** Pairs of holds at the same time. */
  readonly overlaps: HoldPair[] = [];
  /** Pairs of holds of which the later has no greater token. */
  readonly shrunk: HoldPair[] = [];

  acquired(acquire: Operation): void {
    if (this.isOwnerless) return;
    const { process } = acquire;
    const other: Hold = { acquire, token: tokenOf(acquire) };
    const own = this.#held.get(process);
    // A holder whose lease has expired has not released the lock, but its successor needs a greater token all the same.
    const expired = [...this.#held.values()].find((hold) => hold !== own && hasNoSmallerToken(hold, other));
    if (own) {
      if (expired) this.shrunk.push({ hold: expired, other });
      if ((other.token ?? -Infinity) > (own.token ?? -Infinity)) this.#held.set(process, other);
      return;
    }
    const [hold] = this.#held.values();
    if (hold) this.overlaps.push({ hold, other });
    if (hold || this.#hasPassedFrom(this.#last, acquire)) this.passedOn.push(acquire);
    const before = this.#greatest;
    if ((before ?? hold)?.token !== undefined && other.token !== undefined) this.tokens++;
    // A concurrent acquire may have been granted first, and have expired while its response was on its way.
    if (before && hasNoSmallerToken(before, other)) this.shrunk.push({ hold: before, other });
    else if (expired) this.shrunk.push({ hold: expired, other });
    this.#held.set(process, other);
  }

  released(release: Operation): void {
    const hold = this.#held.get(release.process);
    if (!hold) {
      this.isOwnerless = true;
      return;
    }
    hold.release = release;
    this.#last = hold;
    this.#held.delete(release.process);
    if (hold.token !== undefined && hold.token > (this.#greatest?.token ?? -Infinity)) this.#greatest = hold;
  }

  #hasPassedFrom(last: Hold | undefined, acquire: Operation): boolean {
    if (!last?.release || last.acquire.process === acquire.process) return false;
    return last.release.type === 'ok' || acquire.index < last.release.index;
  }
}

/** Returns whether two holds have the same token, or the one that was certainly granted first has the greater one. */
export function hasNoSmallerToken({ acquire, token }: Hold, later: Hold): boolean {
  if (token === undefined || later.token === undefined || token < later.token) return false;
  return token === later.token || acquire.completedIndex < later.acquire.index;
}

/** Returns the locks of a history, one for each key. */
export function locksOf(operations: readonly Operation[]): readonly Lock[] {
  const locks = new Map<string | undefined, Lock>();
  const lockOf = ({ key }: Operation): Lock => {
    const lock = locks.get(key) ?? new Lock();
    locks.set(key, lock);
    return lock;
  };
  inEventOrder(operations, {
    began(operation) {
      if (operation.type !== 'fail' && releasing.includes(operation.f)) lockOf(operation).released(operation);
    },
    ended(operation) {
      if (operation.type === 'ok' && acquiring.includes(operation.f)) lockOf(operation).acquired(operation);
    },
  });
  return [...locks.values()];
}

/** Returns the acquires that could have been wrong, because another process was known to hold the lock before. */
export const testedAcquires = (operations: readonly Operation[]): readonly Operation[] =>
  locksOf(operations).flatMap(({ passedOn }) => passedOn);

/** Returns the reason why locks say less than they could, if there is one. */
export function doubtAbout(locks: readonly Lock[]): { readonly why?: string } {
  const released = locks.filter(({ isOwnerless }) => isOwnerless).length;
  if (released === 0) return {};
  return {
    why: `A process that held nothing released ${released === 1 ? 'a lock' : `each of ${released} locks`}: from then on nobody knows who held it.`,
  };
}

/** Returns whether a value can be a fencing token. */
export const isToken = (value: unknown): value is Integer =>
  typeof value === 'number' || typeof value === 'bigint';

/**
 * Returns the fencing token in an acquire's answer, if there is one. An answer that repeats the argument is only an
 * acknowledgement.
 */
function tokenOf({ input, output }: Operation): Integer | undefined {
  const token = isMap(output) ? (output['fence'] ?? output['token']) : output;
  return isToken(token) && output !== input ? token : undefined;
}
