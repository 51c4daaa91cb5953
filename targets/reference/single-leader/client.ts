import {
  type Client,
  type ClientSession,
  type Completion,
  completionOf,
  type PlannedOperation,
  type RequestResult,
  type SendRequest,
  type Value,
} from 'splitbrain';
import { type Body, ErrorCode, isError } from 'splitbrain/replica';
import type { Position } from '../parts/position.js';
import { commands } from './commands.js';
import type { SingleLeaderOptions } from './options.js';
import { partitionOf } from './partition-of.js';
import { ReadingPolicy, type Route } from './reading-policy.js';
import { type AskLeader, SecondSystemClient, secondSystemOperations } from './second-system-client.js';
import { NO_TOKEN, type Seen, type Token } from './token.js';

/** Maximum number of times that a client follows a redirection. */
const MAX_REDIRECTIONS = 3;

/** Makes a client of the single-leader store. It writes at the leader, and reads where the options say. */
export function connect(session: ClientSession): Client {
  return new SingleLeaderClient(session);
}

/** Names of the operations that clients support. */
export const operations: readonly string[] = [
  ...new Set([
    'read',
    'multi-read',
    'inspect',
    'promote',
    'append',
    ...Object.keys(commands),
    ...secondSystemOperations,
  ]),
];

const reading = new Set(['read', 'multi-read']);

type Answered = (answer: RequestResult) => void;

/** A request to one partition. */
interface PartRequest {
  readonly partition: number;
  readonly request: Body;
}

/** A read of keys in several partitions. */
interface ReadingParts {
  readonly route: Route;
  readonly keys: readonly string[];
  readonly parts: readonly PartRequest[];
  /** The last answer of each partition. */
  readonly read: Map<number, Body>;
}

class SingleLeaderClient implements Client {
  readonly #options: SingleLeaderOptions;
  readonly #policy: ReadingPolicy;
  readonly #beside: SecondSystemClient;
  /** For each partition, the node that last answered as its leader, and as the tail of its chain. */
  readonly #known: Record<'leader' | 'tail', (string | undefined)[]> = { leader: [], tail: [] };

  constructor(session: ClientSession) {
    this.#options = session.options as SingleLeaderOptions;
    this.#policy = new ReadingPolicy(session);
    this.#beside = new SecondSystemClient(session, complete);
  }

  invoke(operation: PlannedOperation, ask: SendRequest, done: (completion: Completion) => void): void {
    const { f, node } = operation;
    const askLeader: AskLeader = (key, request, answered) => {
      const part = this.#part(partitionOf(key, this.#options), request);
      this.#askWhoever('leader', operation, part, ask, answered);
    };
    if (this.#beside.invoke(operation, ask, askLeader, done)) return;
    const end = (answer: RequestResult): void => done(complete(operation, answer));
    if (f === 'inspect' || f === 'promote') ask(node, { type: f }, end);
    else if (reading.has(f)) this.#read(operation, ask, end);
    else this.#write(operation, ask, end);
  }

  #write(operation: PlannedOperation, ask: SendRequest, done: Answered): void {
    const { f, key, value } = operation;
    const partition = partitionOf(key ?? '', this.#options);
    const tracks = this.#options.dependencies === 'tracked';
    // The request has another name, because nodes send each other messages of type `append`.
    const type = f === 'append' ? 'push' : f;
    const request = tracks
      ? { type, key, value, after: this.#policy.seenBeside(partition) }
      : { type, key, value };
    const part = this.#part(partition, this.#policy.asWrite(request));
    this.#askWhoever('leader', operation, part, ask, (answer) => {
      this.#policy.wrote(key, partition, tokenOf(answer));
      done(answer);
    });
  }

  #read(operation: PlannedOperation, ask: SendRequest, done: Answered): void {
    const { f, key, value } = operation;
    const keys = key === undefined ? Object.keys(value as Record<string, Value>) : [key];
    const route = this.#policy.route(operation, keys);
    if (f === 'read') {
      const partition = partitionOf(keys[0] as string, this.#options);
      this.#readPart(operation, route, this.#part(partition, { type: f, key }), ask, done);
      return;
    }
    const parts = [...byPartition(keys, this.#options)].map(([partition, some]) =>
      this.#part(partition, { type: f, keys: some }),
    );
    this.#readParts(operation, { route, keys, parts, read: new Map() }, parts, ask, done);
  }

  /**
   * Reads keys of several partitions, each on its own: the values need not have existed together at any moment. If
   * dependencies are tracked, a partition is read again if it lacks something on which another's rows depend.
   */
  #readParts(
    operation: PlannedOperation,
    reading: ReadingParts,
    toRead: readonly PartRequest[],
    ask: SendRequest,
    done: Answered,
  ): void {
    const { route, keys, parts, read } = reading;
    let waiting = toRead.length;
    let failed: RequestResult | undefined;
    for (const part of toRead) {
      this.#readPart(operation, route, part, ask, (answer) => {
        if (answer.kind === 'reply' && !isError(answer.body)) read.set(part.partition, answer.body);
        else failed ??= answer;
        if (--waiting > 0) return;
        const behind = parts.filter(({ partition }) => this.#isBehind(partition, read.get(partition)));
        if (failed) done(failed);
        else if (behind.length > 0) this.#readParts(operation, reading, behind, ask, done);
        else done({ kind: 'reply', body: together(keys, [...read.values()]) });
      });
    }
  }

  /** Returns whether a partition's answer lacks something that the session has seen by now. */
  #isBehind(partition: number, body: Body | undefined): boolean {
    if (this.#options.dependencies !== 'tracked') return false;
    const shown = (body?.['position'] as Position | undefined)?.at ?? 0;
    return this.#policy.token(partition).positions.some(({ at }) => at > shown);
  }

  #readPart(
    operation: PlannedOperation,
    route: Route,
    part: PartRequest,
    ask: SendRequest,
    done: Answered,
  ): void {
    const { partition, request } = part;
    const end = (answer: RequestResult): void => {
      if (answer.kind !== 'reply') this.#policy.unanswered();
      else if (!isError(answer.body)) {
        this.#policy.hasRead(partition, tokenOf(answer), answer.body['after'] as Seen | undefined);
      }
      done(answer);
    };
    if (route.at === 'leader' || route.at === 'tail') {
      this.#askWhoever(route.at, operation, part, ask, end);
      return;
    }
    if ('orElse' in route) {
      this.#readFresh([route.at, ...route.orElse], { ...request, maxLagMs: route.maxLagMs }, ask, end);
      return;
    }
    const readThere = (token: Token | undefined): void =>
      ask(route.at, { ...request, local: true, ...(token && { token }) }, end);
    const demands = 'token' in route ? route.token : undefined;
    if (demands !== 'ask-leader') {
      readThere(demands && this.#policy.token(partition));
      return;
    }
    const position = this.#part(partition, { type: 'position' });
    this.#askWhoever('leader', operation, position, ask, (answer) => {
      if (answer.kind === 'reply' && !isError(answer.body)) readThere(tokenOf(answer));
      else done(answer);
    });
  }

  /** Reads at the first of these nodes that answers and is not too far behind. */
  #readFresh([node, ...others]: readonly string[], request: Body, ask: SendRequest, done: Answered): void {
    ask(node as string, { ...request, local: true }, (answer) => {
      if (isUndone(answer) && others.length > 0) this.#readFresh(others, request, ask, done);
      else done(answer);
    });
  }

  /** Returns a request that names its partition, if there are several. */
  #part(partition: number, request: Body): PartRequest {
    return { partition, request: this.#options.partitions > 1 ? { ...request, partition } : request };
  }

  /**
   * Asks the node that the client believes to be the leader of a partition, or the tail of its chain, and follows
   * redirections.
   */
  #askWhoever(
    role: 'leader' | 'tail',
    { node: own }: PlannedOperation,
    { partition, request }: PartRequest,
    ask: SendRequest,
    done: Answered,
  ): void {
    const tried: string[] = [];
    const asked = role === 'tail' ? { ...request, tail: true } : request;
    const attempt = (node: string): void => {
      tried.push(node);
      ask(node, asked, (answer) => {
        const next = this.#whereElse(role, partition, answer, node) ?? own;
        if (isUndone(answer) && !tried.includes(next) && tried.length <= MAX_REDIRECTIONS) attempt(next);
        else done(answer);
      });
    };
    attempt(this.#known[role].at(partition) ?? own);
  }

  /** Returns the node that has the role according to an answer. */
  #whereElse(
    role: 'leader' | 'tail',
    partition: number,
    answer: RequestResult,
    node: string,
  ): string | undefined {
    const body = answer.kind === 'reply' ? answer.body : undefined;
    const isServed = body !== undefined && !isError(body);
    this.#known[role][partition] = isServed ? node : undefined;
    return isServed ? undefined : (body?.[role] as string | undefined);
  }
}

function byPartition(keys: readonly string[], options: SingleLeaderOptions): ReadonlyMap<number, string[]> {
  const groups = new Map<number, string[]>();
  for (const key of keys) {
    const partition = partitionOf(key, options);
    const group = groups.get(partition);
    if (group) group.push(key);
    else groups.set(partition, [key]);
  }
  return groups;
}

/** Combines the answers of several partitions. */
function together(keys: readonly string[], bodies: readonly Body[]): Body {
  const values = Object.assign({}, ...bodies.map((body) => body['values'])) as Record<string, Value>;
  return {
    type: 'multi-read_ok',
    values: Object.fromEntries(keys.map((key) => [key, values[key] ?? null])),
  };
}

/** Returns whether the request certainly had no effect, so that another node may carry it out. */
function isUndone(answer: RequestResult): boolean {
  if (answer.kind === 'refused') return true;
  return (
    answer.kind === 'reply' && isError(answer.body) && answer.body.code === ErrorCode.temporarilyUnavailable
  );
}

function tokenOf(answer: RequestResult): Token {
  if (answer.kind !== 'reply') return NO_TOKEN;
  const { position, wallMs } = answer.body as { readonly position?: Position; readonly wallMs?: number };
  const positions = position && position.at > 0 ? [position] : [];
  return wallMs === undefined ? { positions } : { positions, wallMs };
}

const complete = (operation: PlannedOperation, answer: RequestResult): Completion =>
  completionOf(operation, answer, resultOf);

/** Returns an operation's result from the body of its answer. */
function resultOf({ value }: PlannedOperation, body: Body): Value {
  switch (body.type) {
    case 'multi-read_ok':
      return body['values'] as Value;
    case 'inspect_ok':
      return body['registers'] as Value;
    case 'read_ok':
      return body['value'] as Value;
    default:
      return (body['value'] as Value | undefined) ?? value;
  }
}
