// The client library: it finds the leader of each partition, maintains the session's tokens, and routes each read
// according to the `reads` option.

import type { Body, ClientSession, RequestResult, SendRequest, Value } from 'splitbrain';
import { ErrorCode, isError } from 'splitbrain/replica';
import { rotate } from '../parts/cluster.js';
import { type OnResult, sendWithFailover, successBody } from '../parts/requests.js';
import type { Dependencies, Position } from './log.js';
import type { SingleLeaderOptions } from './options.js';
import { EMPTY_TOKEN, mergeTokens, type Token } from './token.js';

const MAX_REDIRECTS = 3;

/** The connection for one operation: the client's default node, and the function that sends requests. */
export interface Connection {
  readonly node: string;
  readonly send: SendRequest;
}

type Role = 'leader' | 'tail';

/** The target of a read: the node that has a role, or a specific node. */
type Route = Role | { readonly node: string };

/** Returns the partition of a key, by a hash of the whole key or of its prefix before the first `/`. */
export function partitionOf(
  key: string,
  { partitions, placement }: Pick<SingleLeaderOptions, 'partitions' | 'placement'>,
): number {
  if (partitions === 1) return 0;
  const [partitionKey = ''] = placement === 'group' ? key.split('/') : [key];
  // FNV-1a, followed by the MurmurHash3 finalizer to mix the low bits.
  let hash = 0x811c9dc5;
  for (let i = 0; i < partitionKey.length; i++)
    hash = Math.imul(hash ^ partitionKey.charCodeAt(i), 0x01000193);
  hash = Math.imul(hash ^ (hash >>> 16), 0x85ebca6b);
  hash = Math.imul(hash ^ (hash >>> 13), 0xc2b2ae35);
  return ((hash ^ (hash >>> 16)) >>> 0) % partitions;
}

/** Returns whether a request definitely had no effect, so that it can be sent to another node. */
function isRetryable(result: RequestResult): boolean {
  if (result.kind !== 'reply') return result.kind === 'refused';
  return isError(result.body) && result.body.code === ErrorCode.temporarilyUnavailable;
}

function tokenOf(response: Body | undefined): Token {
  const { position, wallMs } = (response ?? {}) as { readonly position?: Position; readonly wallMs?: number };
  return { positions: position && position.at > 0 ? [position] : [], wallMs };
}

/** Routes the reads and writes of one session. */
export class Router {
  readonly #session: ClientSession;
  readonly #options: SingleLeaderOptions;
  /** For each partition, the node that last served a request in each role. */
  readonly #lastServedBy: Record<Role, (string | undefined)[]> = { leader: [], tail: [] };
  readonly #tokens = new Map<number, Token>();
  readonly #writtenKeys = new Set<string>();
  #lastWriteMs = -Infinity;
  /** Number of reads that got no response. With `reads=sticky`, each one moves the session to the next node. */
  #failedReads = 0;

  constructor(session: ClientSession) {
    this.#session = session;
    this.#options = session.options as SingleLeaderOptions;
  }

  /** Sends a request to the leader of a key, without affecting the session's state. */
  sendToLeader(connection: Connection, key: string, request: Body, done: OnResult): void {
    this.#sendToRole('leader', connection, partitionOf(key, this.#options), request, done);
  }

  write(connection: Connection, type: string, key: string, value: Value, done: OnResult): void {
    const { dependencies, synchronousCommit } = this.#options;
    const partition = partitionOf(key, this.#options);
    const after = dependencies === 'tracked' ? this.#dependenciesExcept(partition) : undefined;
    const isAsync =
      synchronousCommit === 'even-sessions' && this.#session.process % 2 === 1 ? true : undefined;
    this.#sendToRole('leader', connection, partition, { type, key, value, after, isAsync }, (result) => {
      // Even a write that failed or timed out may have taken effect.
      this.#writtenKeys.add(key);
      this.#lastWriteMs = this.#session.nowMs();
      this.#extendToken(partition, tokenOf(successBody(result)));
      done(result);
    });
  }

  read(connection: Connection, key: string, done: OnResult): void {
    const route = this.#route(connection.node, [key]);
    this.#readPartition(connection, route, partitionOf(key, this.#options), { type: 'read', key }, done);
  }

  /**
   * Reads each partition separately, so the result is not a snapshot. With tracked dependencies, a partition is read again
   * if it is behind a dependency of another partition's rows.
   */
  multiRead(connection: Connection, keys: readonly string[], done: OnResult): void {
    const route = this.#route(connection.node, keys);
    const partitions = [...new Set(keys.map((key) => partitionOf(key, this.#options)))];
    const responses = new Map<number, Body>();
    const finish = (): void => {
      const values = Object.assign({}, ...[...responses.values()].map(({ value }) => value)) as Record<
        string,
        Value
      >;
      const value = Object.fromEntries(keys.map((key) => [key, values[key] ?? null]));
      done({ kind: 'reply', body: { type: 'multi-read_ok', value } });
    };
    const readAll = (unread: readonly number[]): void => {
      let pending = unread.length;
      let failure: RequestResult | undefined;
      for (const partition of unread) {
        const request = {
          type: 'multi-read',
          keys: keys.filter((key) => partitionOf(key, this.#options) === partition),
        };
        this.#readPartition(connection, route, partition, request, (result) => {
          const body = successBody(result);
          if (body) responses.set(partition, body);
          else failure ??= result;
          if (--pending > 0) return;
          const stale = partitions.filter((candidate) => this.#isStale(candidate, responses.get(candidate)));
          if (failure) done(failure);
          else if (stale.length > 0) readAll(stale);
          else finish();
        });
      }
    };
    readAll(partitions);
  }

  #route(node: string, keys: readonly string[]): Route {
    const { nodes, process, nowMs } = this.#session;
    const { reads, leaderForMs } = this.#options;
    switch (reads) {
      case 'leader':
      case 'tail':
        return reads;
      case 'own-writes-at-leader':
        return keys.some((key) => this.#writtenKeys.has(key)) ? 'leader' : { node };
      case 'leader-after-write':
        return nowMs() - this.#lastWriteMs < leaderForMs ? 'leader' : { node };
      case 'sticky':
        return { node: nodes[(process + this.#failedReads) % nodes.length] as string };
      default:
        return { node };
    }
  }

  #readPartition(
    connection: Connection,
    route: Route,
    partition: number,
    request: Body,
    done: OnResult,
  ): void {
    const { reads, maxLagMs } = this.#options;
    const { nodes } = this.#session;
    const onResult: OnResult = (result) => {
      const body = successBody(result);
      if (body) this.#observe(partition, body);
      if (result.kind !== 'reply') this.#failedReads++;
      done(result);
    };
    if (typeof route === 'string') {
      this.#sendToRole(route, connection, partition, request, onResult);
      return;
    }
    const local = { ...this.#addressed(partition, request), local: true };
    switch (reads) {
      case 'fresh': {
        const candidates = rotate(nodes, nodes.indexOf(route.node));
        sendWithFailover(candidates, { ...local, maxLagMs }, connection.send, onResult, isRetryable);
        break;
      }
      case 'token':
      case 'position-token':
      case 'wall-clock-token':
        connection.send(route.node, { ...local, token: this.#token(partition) }, onResult);
        break;
      case 'central-token':
        // The user's other devices may have written too, so the token comes from the leader.
        this.#sendToRole('leader', connection, partition, { type: 'position' }, (result) => {
          const body = successBody(result);
          if (body) connection.send(route.node, { ...local, token: tokenOf(body) }, onResult);
          else done(result);
        });
        break;
      default:
        connection.send(route.node, local, onResult);
    }
  }

  /** Sends a request to the node that last had a role, and follows redirects. */
  #sendToRole(role: Role, connection: Connection, partition: number, request: Body, done: OnResult): void {
    const body = this.#addressed(partition, role === 'tail' ? { ...request, tail: true } : request);
    const tried: string[] = [];
    const attempt = (node: string): void => {
      tried.push(node);
      connection.send(node, body, (result) => {
        this.#lastServedBy[role][partition] = successBody(result) ? node : undefined;
        const redirect = result.kind === 'reply' ? (result.body[role] as string | undefined) : undefined;
        const next = redirect ?? connection.node;
        if (isRetryable(result) && !tried.includes(next) && tried.length <= MAX_REDIRECTS) attempt(next);
        else done(result);
      });
    };
    attempt(this.#lastServedBy[role].at(partition) ?? connection.node);
  }

  #addressed(partition: number, request: Body): Body {
    return this.#options.partitions > 1 ? { ...request, partition } : request;
  }

  #token(partition: number): Token {
    return this.#tokens.get(partition) ?? EMPTY_TOKEN;
  }

  #extendToken(partition: number, token: Token): void {
    this.#tokens.set(partition, mergeTokens(this.#token(partition), token));
  }

  #dependenciesExcept(excluded: number): Dependencies {
    const tokens = [...this.#tokens].filter(([partition]) => partition !== excluded);
    return Object.fromEntries(tokens.map(([partition, { positions }]) => [partition, positions]));
  }

  /** Returns whether the session has observed a position beyond the one in a response. */
  #isAhead(partition: number, response: Body | undefined): boolean {
    const index = (response?.['position'] as Position | undefined)?.at ?? 0;
    return this.#token(partition).positions.some((position) => position.at > index);
  }

  #isStale(partition: number, response: Body | undefined): boolean {
    return this.#options.dependencies === 'tracked' && this.#isAhead(partition, response);
  }

  /** Updates the tokens after a read. Its position replaces the token, unless a concurrent read has moved the token on. */
  #observe(partition: number, response: Body): void {
    const { positions } = tokenOf(response);
    if (this.#isAhead(partition, response)) this.#extendToken(partition, { positions });
    else this.#tokens.set(partition, { positions, wallMs: this.#token(partition).wallMs });
    const dependencies = response['after'] as Dependencies | undefined;
    if (!dependencies) return;
    for (const [name, observed] of Object.entries(dependencies))
      this.#extendToken(Number(name), { positions: observed });
  }
}
