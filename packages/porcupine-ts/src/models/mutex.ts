// Models of locks.

import type { Integer } from '../core/integer.js';
import { type Model, UNKNOWN } from '../core/model.js';

/** An operation on a lock. Record an unsuccessful `acquire` with the outcome `fail`. */
export interface MutexInput {
  readonly f: 'acquire' | 'release';
  /** The calling client, which a plain mutex ignores. */
  readonly client?: string | number;
}

/** A model of a lock that any client may release. The state is whether it is held. */
export const mutex: Model<boolean, MutexInput, null> = {
  name: 'mutex',
  init: () => false,
  step: (isHeld, { f }) => (isHeld === (f === 'release') ? [!isHeld] : []),
  hash: Number,
  describeOperation: describe,
  describeState: (isHeld) => (isHeld ? 'held' : 'free'),
};

/** The state of a reentrant lock. */
export interface ReentrantLockState {
  readonly holder: string | number | null;
  readonly times: number;
}

/** A model of a lock that its holder may acquire repeatedly, and must release as many times. */
export const reentrantMutex: Model<ReentrantLockState, MutexInput, null> = {
  name: 'reentrant mutex',
  init: () => ({ holder: null, times: 0 }),
  step({ holder, times }, { f, client = null }) {
    if (f === 'acquire')
      return times === 0 || holder === client ? [{ holder: client, times: times + 1 }] : [];
    if (times === 0 || holder !== client) return [];
    return [times === 1 ? { holder: null, times: 0 } : { holder, times: times - 1 }];
  },
  describeOperation: describe,
  describeState: ({ holder, times }) => (times === 0 ? 'free' : `held by ${holder} ${times} times`),
};

/** The state of a fenced lock, with the highest token issued so far. */
export interface FencedLockState {
  readonly holder: string | number | null;
  readonly isHeld: boolean;
  readonly token: Integer;
}

/**
 * A model of a lock whose `acquire` returns a strictly increasing fencing token, and that only its holder may release
 * (Kleppmann, "How to do distributed locking", 2016). An unknown token leaves the highest token unchanged.
 */
export const fencedMutex: Model<FencedLockState, MutexInput, number | null> = {
  name: 'fenced mutex',
  init: () => ({ holder: null, isHeld: false, token: -Infinity }),
  step({ holder, isHeld, token }, { f, client = null }, output) {
    if (f === 'release') return isHeld && holder === client ? [{ holder: null, isHeld: false, token }] : [];
    if (isHeld) return [];
    if (output === UNKNOWN || output === null) return [{ holder: client, isHeld: true, token }];
    return output > token ? [{ holder: client, isHeld: true, token: output }] : [];
  },
  describeOperation: describe,
  describeState: ({ holder, isHeld, token }) =>
    `${isHeld ? `held by ${holder}` : 'free'}${token === -Infinity ? '' : `, last token ${token}`}`,
};

function describe({ f, client }: MutexInput, output: unknown): string {
  const by = client === undefined ? '' : ` by ${client}`;
  return typeof output === 'number' || typeof output === 'bigint'
    ? `${f}${by} → token ${output}`
    : `${f}${by}`;
}
