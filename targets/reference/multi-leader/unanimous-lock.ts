import { type Body, ErrorCode, type ErrorBody, type Timer } from 'splitbrain/replica';
import { errorResponse, unavailable } from '../parts/replica-context.js';
import type { Context } from './options.js';

/** Time that a leader waits for all approvals. */
const TIMEOUT_MS = 400;

/** Interval at which requests for approval are retransmitted. */
const RETRY_MS = 60;

/** An attempt to acquire the lock of a key. */
interface Attempt {
  readonly key: string;
  /** The leaders that have not approved yet. */
  readonly pending: Set<string>;
  readonly done: (error?: ErrorBody) => void;
  readonly timeout: Timer;
  retransmission?: Timer;
}

const conflict = (): ErrorBody => errorResponse(ErrorCode.txnConflict, 'another leader is writing the key');

/**
 * Synchronous conflict detection for `writes=unanimous`: a leader writes a key only after all other leaders confirm that
 * they are not writing it. Every write then depends on every leader, which defeats the purpose of having several.
 */
export class UnanimousLock {
  readonly #context: Context;
  readonly #hasRecovered: () => boolean;
  /** The keys that this leader is writing, from the request for approval until all leaders have the write. */
  readonly #locked = new Set<string>();
  readonly #attempts = new Map<string, Attempt>();
  #attemptCount = 0;

  /** @param hasRecovered returns whether all leaders have this leader's writes from before its restart */
  constructor(context: Context, hasRecovered: () => boolean) {
    this.#context = context;
    this.#hasRecovered = hasRecovered;
  }

  /** Calls back once the lock is held, or with an error. */
  acquire(key: string, done: Attempt['done']): void {
    const { host } = this.#context;
    if (this.#locked.has(key)) {
      done(conflict());
      return;
    }
    this.#locked.add(key);
    const id = `${host.clock.monotonic()} ${++this.#attemptCount}`;
    const pending = new Set(host.nodes.filter((node) => node !== host.id));
    const timeout = host.after(TIMEOUT_MS, () =>
      this.#finish(id, unavailable('not all leaders are reachable')),
    );
    const attempt: Attempt = { key, pending, done, timeout };
    this.#attempts.set(id, attempt);
    const transmit = (): void => {
      for (const node of pending) host.send(node, { type: 'lock', key, id });
      attempt.retransmission = host.after(RETRY_MS, transmit);
    };
    if (pending.size === 0) this.#finish(id);
    else transmit();
  }

  release(key: string): void {
    this.#locked.delete(key);
  }

  /** Handles a lock message. Returns false for any other message. */
  receive(from: string, { type, key, id, isApproved }: Body): boolean {
    const { host, bugs } = this.#context;
    if (type === 'lock') {
      const isFree = !this.#locked.has(key as string) && this.#hasRecovered();
      host.send(from, { type: 'lock_ok', id, isApproved: isFree });
      return true;
    }
    if (type !== 'lock_ok') return false;
    const pending = this.#attempts.get(id as string)?.pending;
    if (isApproved !== true) this.#finish(id as string, conflict());
    else if (pending?.delete(from) && (pending.size === 0 || bugs.has('single-approval')))
      this.#finish(id as string);
    return true;
  }

  #finish(id: string, error?: ErrorBody): void {
    const attempt = this.#attempts.get(id);
    if (!attempt) return;
    this.#attempts.delete(id);
    attempt.timeout.cancel();
    attempt.retransmission?.cancel();
    if (error) this.release(attempt.key);
    attempt.done(error);
  }
}
