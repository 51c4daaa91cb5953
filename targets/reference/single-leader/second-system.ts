import type { Value } from 'splitbrain';
import { type Body, ErrorCode, type Host, RecordLog } from 'splitbrain/replica';
import type { ReplicaOptions } from './options.js';

/** The last value written under a key, and its fencing token. */
interface Kept {
  readonly key: string;
  readonly value: Value;
  /** The greatest token accepted so far; absent if none was sent. */
  readonly token?: number;
}

/** Returns the node on which the second system runs, whichever node leads the first. */
export const secondSystemNode = (nodes: readonly string[]): string => nodes.at(-1) as string;

/**
 * A separate system on one of the nodes, with its own file on disk. Its data are not in the leaders' log, and no
 * failover rolls them back. To clients it is the cache beside a database, or the resource that a lock protects.
 */
export class SecondSystem {
  readonly #host: Host;
  readonly #checksTokens: boolean;
  readonly #log: RecordLog<Kept>;
  readonly #kept = new Map<string, Kept>();

  constructor(host: Host, { resource, bugs }: Pick<ReplicaOptions, 'resource' | 'bugs'>) {
    this.#host = host;
    this.#checksTokens = resource === 'fenced';
    this.#log = new RecordLog(host, 'second-system');
    for (const one of this.#log.recover()) {
      const { token: _, ...forgetful } = one;
      this.#kept.set(one.key, bugs.includes('token-in-memory') ? forgetful : one);
    }
  }

  /** Handles a request; returns false if it is not for the second system. */
  receive(from: string, request: Body): boolean {
    switch (request.type) {
      case 'cache-get': {
        const { value = null } = this.#kept.get(request['key'] as string) ?? {};
        this.#reply(from, request, { type: 'cache-get_ok', value });
        return true;
      }
      case 'cache-put':
      case 'fenced-write':
        this.#put(from, request);
        return true;
      default:
        return false;
    }
  }

  #put(from: string, request: Body): void {
    const { key, value, token } = request as unknown as Kept;
    const greatest = this.#kept.get(key)?.token ?? -Infinity;
    if (token !== undefined && token < greatest && this.#checksTokens) {
      this.#host.probe?.('a resource refuses an old fencing token');
      const text = `the token ${token} is older than ${greatest}`;
      this.#reply(from, request, { type: 'error', code: ErrorCode.preconditionFailed, text });
      return;
    }
    const kept: Kept = { key, value, ...(token !== undefined && { token: Math.max(token, greatest) }) };
    this.#kept.set(key, kept);
    this.#log.append(kept);
    this.#log.sync(() => this.#reply(from, request, { type: `${request.type}_ok` }));
  }

  #reply(to: string, request: Body, answer: Body): void {
    if (request.msg_id === undefined) return;
    this.#host.send(to, { ...answer, in_reply_to: request.msg_id });
  }
}
