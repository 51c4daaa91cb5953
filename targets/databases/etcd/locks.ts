import { Refused, type Value } from 'splitbrain';
import type { Place } from '../http.js';
import { call } from './call.js';
import { encode, putting } from './objects.js';

/** Seconds after which a lock is free again if nobody released it. */
const LEASE_S = 1;

interface Done {
  /** Absent if the condition was not met. */
  readonly succeeded?: true;
  readonly header: { readonly revision: string };
}

const keyOf = (lock: string): string => encode(`locks/${lock}`);

/** The locks of a client, which are keys with a lease. It does not renew the lease, like one that stands still. */
export class Locks {
  readonly #place: Place;
  /** The revisions at which the client was given its locks. They are the fencing tokens. */
  readonly #tokens = new Map<string, number>();

  constructor(place: Place) {
    this.#place = place;
  }

  /**
   * Takes a lock and returns its fencing token.
   * @throws Refused if another client has it
   */
  async acquire(lock: string, signal: AbortSignal): Promise<number> {
    const { ID: lease } = await call<{ readonly ID: string }>(
      this.#place,
      'lease/grant',
      { TTL: LEASE_S },
      signal,
    );
    const key = keyOf(lock);
    const { succeeded, header } = await call<Done>(
      this.#place,
      'kv/txn',
      {
        compare: [{ key, target: 'VERSION', version: 0 }],
        success: [{ request_put: { key, lease } }],
      },
      signal,
    );
    if (!succeeded) throw new Refused('Another client has it');
    const token = Number(header.revision);
    this.#tokens.set(lock, token);
    return token;
  }

  /** Releases a lock, unless its lease has ended. */
  async release(lock: string, signal: AbortSignal): Promise<null> {
    const token = this.#tokenOf(lock);
    this.#tokens.delete(lock);
    await this.#ifHeld(lock, token, { request_delete_range: { key: keyOf(lock) } }, signal);
    return null;
  }

  /**
   * Writes the object that a lock protects, and returns the fencing token with the value.
   * @param isChecked whether it is written only if the client still has the lock
   * @throws Refused if it no longer has it
   */
  async write(lock: string, value: Value, isChecked: boolean, signal: AbortSignal): Promise<Value> {
    const token = this.#tokenOf(lock);
    const put = putting(lock, value);
    if (!isChecked) await call(this.#place, 'kv/put', put, signal);
    else if (!(await this.#ifHeld(lock, token, { request_put: put }, signal))) {
      throw new Refused('The lease of the lock has ended');
    }
    return { token, value };
  }

  #tokenOf(lock: string): number {
    const token = this.#tokens.get(lock);
    if (token === undefined) throw new Refused('It does not have the lock');
    return token;
  }

  async #ifHeld(lock: string, token: number, change: object, signal: AbortSignal): Promise<boolean> {
    const condition = { key: keyOf(lock), target: 'CREATE', create_revision: token };
    const body = { compare: [condition], success: [change] };
    const { succeeded = false } = await call<Done>(this.#place, 'kv/txn', body, signal);
    return succeeded;
  }
}
