import type {
  ClientSession,
  Completion,
  PlannedOperation,
  RequestResult,
  SendRequest,
  Value,
} from 'splitbrain';
import { type Body, isError } from 'splitbrain/replica';
import { rowKey } from './commands.js';
import type { SingleLeaderOptions } from './options.js';
import { secondSystemNode } from './second-system.js';

type Done = (completion: Completion) => void;

/** Sends a request to the leader of the partition that has this key. */
export type AskLeader = (key: string, request: Body, done: (answer: RequestResult) => void) => void;

/** Returns the completion of an operation whose answer is not the expected one. */
export type Complete = (operation: PlannedOperation, answer: RequestResult) => Completion;

/** Names of the operations that use a second system besides the replicated data, or prepare that. */
export const secondSystemOperations = ['insert', 'look-up', 'acquire', 'release', 'fenced-write'] as const;

type SecondSystemOperation = (typeof secondSystemOperations)[number];

const usesSecondSystem = (f: string): f is SecondSystemOperation =>
  (secondSystemOperations as readonly string[]).includes(f);

/**
 * Carries out a session's operations that involve a second system. It remembers the ids that the session's inserts
 * returned, by which it later looks the rows up in a cache, and the fencing tokens of the session's locks, which it
 * sends to the protected resource.
 */
export class SecondSystemClient {
  readonly #session: ClientSession;
  readonly #options: SingleLeaderOptions;
  readonly #complete: Complete;
  readonly #ids = new Map<string, string | number>();
  readonly #tokens = new Map<string, number>();

  constructor(session: ClientSession, complete: Complete) {
    this.#session = session;
    this.#options = session.options as SingleLeaderOptions;
    this.#complete = complete;
  }

  /** Carries out an operation; returns false if it is none of these. */
  invoke(operation: PlannedOperation, ask: SendRequest, askLeader: AskLeader, done: Done): boolean {
    const { f, key, value } = operation;
    if (!usesSecondSystem(f) || key === undefined) return false;
    switch (f) {
      case 'insert': {
        const type = this.#options.ids === 'epoch' ? 'insert-in-term' : 'insert';
        askLeader(key, { type, key, value }, (answer) => {
          const id = answerIn(answer);
          if (typeof id === 'string' || typeof id === 'number') this.#ids.set(key, id);
          done(this.#complete(operation, answer));
        });
        break;
      }
      case 'look-up':
        this.#lookUp(operation, key, ask, askLeader, done);
        break;
      case 'acquire':
        this.#acquire(operation, key, askLeader, done);
        break;
      case 'release':
        this.#release(operation, key, askLeader, done);
        break;
      case 'fenced-write':
        this.#write(operation, key, ask, done);
        break;
    }
    return true;
  }

  /** Looks the session's row up in the cache. If it is not there, reads it at the leader and puts it into the cache. */
  #lookUp(
    operation: PlannedOperation,
    table: string,
    ask: SendRequest,
    askLeader: AskLeader,
    done: Done,
  ): void {
    const id = this.#ids.get(table);
    if (id === undefined) {
      done({ type: 'fail', value: null, error: { kind: 'no-id', text: 'it was given no id yet' } });
      return;
    }
    const cache = secondSystemNode(this.#session.nodes);
    const key = rowKey(table, id);
    const found = (row: Value): void => done({ type: 'ok', value: { id, row } });
    ask(cache, { type: 'cache-get', key }, (cached) => {
      const hit = answerIn(cached);
      if (hit === undefined) done(this.#complete(operation, cached));
      else if (hit !== null) found(hit);
      else {
        askLeader(table, { type: 'read', key }, (answer) => {
          const row = answerIn(answer);
          if (row === undefined) done(this.#complete(operation, answer));
          else if (row === null) found(null);
          else ask(cache, { type: 'cache-put', key, value: row }, () => found(row));
        });
      }
    });
  }

  #acquire(operation: PlannedOperation, key: string, askLeader: AskLeader, done: Done): void {
    const value = { holder: this.#session.process, ttlMs: this.#options.lockTtlMs };
    askLeader(key, { type: 'acquire', key, value }, (answer) => {
      const token = answerIn(answer);
      if (token === null) {
        done({ type: 'fail', value: null, error: { kind: 'held', text: 'another holds it' } });
        return;
      }
      if (typeof token === 'number') this.#tokens.set(key, token);
      done(this.#complete(operation, answer));
    });
  }

  #release(operation: PlannedOperation, key: string, askLeader: AskLeader, done: Done): void {
    if (this.#tokens.get(key) === undefined) {
      done(notHeld);
      return;
    }
    this.#tokens.delete(key);
    askLeader(key, { type: 'release', key, value: this.#session.process }, (answer) => {
      // The session no longer has the lock, whether or not it still had it before.
      done({ ...this.#complete(operation, answer), value: null });
    });
  }

  /** Writes to the resource, assuming that the session still holds the lock. */
  #write(operation: PlannedOperation, key: string, ask: SendRequest, done: Done): void {
    const token = this.#tokens.get(key);
    if (token === undefined) {
      done(notHeld);
      return;
    }
    const { value } = operation;
    ask(secondSystemNode(this.#session.nodes), { type: 'fenced-write', key, token, value }, (answer) => {
      const completion = this.#complete(operation, answer);
      done(completion.type === 'ok' ? { ...completion, value: { token, value } } : completion);
    });
  }
}

const notHeld: Completion = {
  type: 'fail',
  value: null,
  error: { kind: 'not-held', text: 'it does not hold the lock' },
};

/** Returns the value of an answer; undefined if the request was refused or not answered. */
function answerIn(answer: RequestResult): Value | undefined {
  if (answer.kind !== 'reply' || isError(answer.body)) return undefined;
  return (answer.body['value'] as Value | undefined) ?? null;
}
