// Reconstructs who held each lock, in one sweep over the events.

import type { Integer } from 'porcupine-ts';
import { isMap } from '../../history/event.js';
import type { Operation } from '../../history/operation.js';
import { inEventOrder } from '../core/event-order.js';

const acquiring = ['acquire', 'lock'];
const releasing = ['release', 'unlock'];

/** Names of the operations on locks and on the resources that they protect. */
export const lockOperations = [...acquiring, ...releasing, 'fenced-write', 'read'];

/** The interval from an acknowledged acquire to the invocation of its release. */
export interface Hold {
  readonly acquire: Operation;
  readonly token: Integer | undefined;
  release?: Operation;
}

/** Two conflicting holds of a lock, the earlier one first. */
export interface HoldPair {
  readonly hold: Hold;
  readonly other: Hold;
}

/** The state of one lock during the sweep. */
export class Lock {
  /** The acquires that count as evidence: another process held the lock, or had definitely released it. */
  readonly handovers: Operation[] = [];
  /** Number of tokens that were compared with an earlier one. */
  tokens = 0;
  /** True once a process has released the lock without holding it. */
  isOwnerless = false;
  /** Current holds by process, in order of acquisition. */
  readonly #held = new Map<number, Hold>();
  /** The released hold with the highest token. */
  #highest: Hold | undefined;
  /** The most recently released hold. */
  #last: Hold | undefined;
  /** Pairs of overlapping holds. */
  readonly overlaps: HoldPair[] = [];
  /** Pairs of holds whose tokens do not increase. */
  readonly nonincreasing: HoldPair[] = [];

  acquired(acquire: Operation): void {
    if (this.isOwnerless) return;
    const { process } = acquire;
    const other: Hold = { acquire, token: tokenOf(acquire) };
    const own = this.#held.get(process);
    // A holder whose lease expired never released the lock, but its successor still needs a higher token.
    const expired = [...this.#held.values()].find((hold) => hold !== own && hasNoSmallerToken(hold, other));
    if (own) {
      if (expired) this.nonincreasing.push({ hold: expired, other });
      if ((other.token ?? -Infinity) > (own.token ?? -Infinity)) this.#held.set(process, other);
      return;
    }
    const [hold] = this.#held.values();
    if (hold) this.overlaps.push({ hold, other });
    if (hold || this.#hasPassedFrom(this.#last, acquire)) this.handovers.push(acquire);
    const before = this.#highest;
    if ((before ?? hold)?.token !== undefined && other.token !== undefined) this.tokens++;
    // A concurrent acquire may have been granted first, and have expired while its response was in flight.
    if (before && hasNoSmallerToken(before, other)) this.nonincreasing.push({ hold: before, other });
    else if (expired) this.nonincreasing.push({ hold: expired, other });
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
    if (hold.token !== undefined && hold.token > (this.#highest?.token ?? -Infinity)) this.#highest = hold;
  }

  #hasPassedFrom(last: Hold | undefined, acquire: Operation): boolean {
    if (!last?.release || last.acquire.process === acquire.process) return false;
    return last.release.type === 'ok' || acquire.index < last.release.index;
  }
}

/** Returns whether two holds have the same token, or the one that was definitely granted first has the higher token. */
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
    onInvoke(operation) {
      if (operation.type !== 'fail' && releasing.includes(operation.f)) lockOf(operation).released(operation);
    },
    onComplete(operation) {
      if (operation.type === 'ok' && acquiring.includes(operation.f)) lockOf(operation).acquired(operation);
    },
  });
  return [...locks.values()];
}

/** Returns the acquires that count as evidence for mutual exclusion. */
export const testedAcquires = (operations: readonly Operation[]): readonly Operation[] =>
  locksOf(operations).flatMap(({ handovers }) => handovers);

/** Returns why the check is inconclusive, if it is. */
export function inconclusiveReason(locks: readonly Lock[]): { readonly why?: string } {
  const released = locks.filter(({ isOwnerless }) => isOwnerless).length;
  if (released === 0) return {};
  return {
    why: `${released === 1 ? 'A lock was' : `${released} locks were`} released by a process that was not the holder, so later holders are unknown.`,
  };
}

/** Returns whether a value can be a fencing token. */
export const isToken = (value: unknown): value is Integer =>
  typeof value === 'number' || typeof value === 'bigint';

/** Returns the fencing token that an acquire returned. A result that repeats the argument is only an acknowledgment. */
function tokenOf({ input, output }: Operation): Integer | undefined {
  const token = isMap(output) ? (output['fence'] ?? output['token']) : output;
  return isToken(token) && output !== input ? token : undefined;
}
