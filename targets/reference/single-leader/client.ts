import {
  type Body,
  type Client,
  type ClientSession,
  type Completion,
  completionOf,
  type PlannedOperation,
  type RequestResult,
  type SendRequest,
  type Value,
} from 'splitbrain';
import { failure, type OnResult, successBody } from '../parts/requests.js';
import type { SingleLeaderOptions } from './options.js';
import { type Connection, Router } from './router.js';
import { commands, rowKey } from './statements.js';

/** The operations that clients support. */
export const operations: readonly string[] = [
  ...['read', 'multi-read', 'inspect', 'promote', 'append'],
  ...Object.keys(commands),
  ...['look-up', 'fenced-write'],
];

/** An operation in progress. */
interface Invocation extends Connection {
  readonly operation: PlannedOperation;
  readonly key: string;
  readonly done: (completion: Completion) => void;
}

const NOT_HELD = failure('not-held', 'the client does not hold the lock');

/** Returns the value of a successful response, or undefined if the request failed. */
function valueIn(result: RequestResult): Value | undefined {
  const body = successBody(result);
  return body && ((body['value'] ?? null) as Value);
}

const outputOf = (operation: PlannedOperation, { type, value }: Body): Value =>
  (type === 'read_ok' ? value : (value ?? operation.value)) as Value;

const complete = (operation: PlannedOperation, result: RequestResult): Completion =>
  completionOf(operation, result, outputOf);

/**
 * A client of the single-leader store. Besides plain reads and writes, it implements two applications that also use the
 * external service: a cache keyed by auto-increment ids, and a resource protected by a lock with fencing tokens.
 */
export class SingleLeaderClient implements Client {
  readonly #session: ClientSession;
  readonly #options: SingleLeaderOptions;
  readonly #router: Router;
  /** The id of the session's last row in each table. */
  readonly #rowIds = new Map<string, string | number>();
  readonly #fencingTokens = new Map<string, number>();

  constructor(session: ClientSession) {
    this.#session = session;
    this.#options = session.options as SingleLeaderOptions;
    this.#router = new Router(session);
  }

  invoke(operation: PlannedOperation, send: SendRequest, done: (completion: Completion) => void): void {
    const { f, key = '', value, node } = operation;
    const invocation = { operation, key, node, send, done };
    const onResult: OnResult = (result) => done(complete(operation, result));
    switch (f) {
      case 'inspect':
      case 'promote':
        return send(node, { type: f }, onResult);
      case 'read':
        return this.#router.read(invocation, key, onResult);
      case 'multi-read':
        return this.#router.multiRead(invocation, Object.keys(value as object), onResult);
      case 'insert':
        return this.#insert(invocation);
      case 'look-up':
        return this.#lookUp(invocation);
      case 'acquire':
        return this.#acquire(invocation);
      case 'release':
        return this.#release(invocation);
      case 'fenced-write':
        return this.#fencedWrite(invocation);
      default:
        // The message type `append` is taken by AppendEntries.
        return this.#router.write(invocation, f === 'append' ? 'push' : f, key, value, onResult);
    }
  }

  get #serviceNode(): string {
    return this.#session.nodes.at(-1) as string;
  }

  #insert(invocation: Invocation): void {
    const { operation, key, done } = invocation;
    const type = this.#options.ids === 'epoch' ? 'insert-in-term' : 'insert';
    this.#router.sendToLeader(invocation, key, { type, key, value: operation.value }, (result) => {
      const id = valueIn(result);
      if (typeof id === 'string' || typeof id === 'number') this.#rowIds.set(key, id);
      done(complete(operation, result));
    });
  }

  /** Reads the session's row through the cache. On a miss, reads it from the leader and fills the cache. */
  #lookUp(invocation: Invocation): void {
    const { operation, key: table, send, done } = invocation;
    const id = this.#rowIds.get(table);
    if (id === undefined) {
      done(failure('no-id', 'the client has not inserted a row yet'));
      return;
    }
    const key = rowKey(table, id);
    const finish: OnResult = (result) => {
      const row = valueIn(result);
      done(row === undefined ? complete(operation, result) : { type: 'ok', value: { id, row } });
    };
    const fillCache: OnResult = (result) => {
      const row = valueIn(result) ?? null;
      if (row === null) finish(result);
      else send(this.#serviceNode, { type: 'cache-put', key, value: row }, () => finish(result));
    };
    send(this.#serviceNode, { type: 'cache-get', key }, (cached) => {
      if (valueIn(cached) === null)
        this.#router.sendToLeader(invocation, table, { type: 'read', key }, fillCache);
      else finish(cached);
    });
  }

  #acquire(invocation: Invocation): void {
    const { operation, key, done } = invocation;
    const value = { holder: this.#session.process, ttlMs: this.#options.lockTtlMs };
    this.#router.sendToLeader(invocation, key, { type: 'acquire', key, value }, (result) => {
      const token = valueIn(result);
      if (typeof token === 'number') this.#fencingTokens.set(key, token);
      done(token === null ? failure('held', 'another client holds the lock') : complete(operation, result));
    });
  }

  #release(invocation: Invocation): void {
    const { operation, key, done } = invocation;
    if (!this.#fencingTokens.delete(key)) {
      done(NOT_HELD);
      return;
    }
    this.#router.sendToLeader(
      invocation,
      key,
      { type: 'release', key, value: this.#session.process },
      (result) => done({ ...complete(operation, result), value: null }),
    );
  }

  /** Writes to the resource. The client cannot know whether its lock has expired. */
  #fencedWrite({ operation, key, send, done }: Invocation): void {
    const { value } = operation;
    const token = this.#fencingTokens.get(key);
    if (token === undefined) {
      done(NOT_HELD);
      return;
    }
    send(this.#serviceNode, { type: 'fenced-write', key, token, value }, (result) => {
      const completion = complete(operation, result);
      done(completion.type === 'ok' ? { ...completion, value: { token, value } } : completion);
    });
  }
}
