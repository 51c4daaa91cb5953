// The services that Maelstrom offers to nodes (https://github.com/jepsen-io/maelstrom/blob/main/doc/services.md).

import { type Body, ErrorCode } from '../../../api/message.js';
import { type Stream, stream } from '../../../base/random.js';
import type { Value } from '../../../history/event.js';
import { formatJson } from '../../../history/json.js';

/** Handles a node's request, and returns the response without `in_reply_to`. */
type Service = (from: string, request: Body) => Body;

/** The response of a key-value store, and the key's new value if the request changes it. */
interface Outcome {
  readonly response: Body;
  readonly write?: Value;
}

const requiredFields: Readonly<Record<string, readonly string[]>> = {
  read: ['key'],
  write: ['key', 'value'],
  cas: ['key', 'from', 'to'],
};

const failure = (code: number, text: string): Outcome => ({ response: { type: 'error', code, text } });
const noSuchKey = failure(ErrorCode.keyDoesNotExist, 'key does not exist');

function sortKeys(value: unknown): unknown {
  if (typeof value !== 'object' || value === null) return value;
  if (Array.isArray(value)) return value.map(sortKeys);
  const fields = Object.entries(value).sort(([a], [b]) => (a < b ? -1 : 1));
  return Object.fromEntries(fields.map(([name, item]) => [name, sortKeys(item)]));
}

/** Returns the same string for all equal JSON values. */
const canonical = (value: unknown): string => formatJson(sortKeys(value));

/** Applies a `read`, `write` or `cas` to the current value of its key, which is undefined if the key does not exist. */
function apply(request: Body, current: Value | undefined): Outcome {
  const missing = requiredFields[request.type]?.find((field) => request[field] === undefined);
  if (missing !== undefined)
    return failure(ErrorCode.malformedRequest, `a ${request.type} needs "${missing}"`);
  switch (request.type) {
    case 'read':
      return current === undefined ? noSuchKey : { response: { type: 'read_ok', value: current } };
    case 'write':
      return { response: { type: 'write_ok' }, write: request['value'] as Value };
    case 'cas':
      if (current === undefined && request['create_if_not_exists'] !== true) return noSuchKey;
      if (current !== undefined && canonical(current) !== canonical(request['from'])) {
        const text = `current value ${formatJson(current)} is not ${formatJson(request['from'])}`;
        return failure(ErrorCode.preconditionFailed, text);
      }
      return { response: { type: 'cas_ok' }, write: request['to'] as Value };
    default:
      return failure(ErrorCode.notSupported, `expected read, write or cas, but got ${request.type}`);
  }
}

/** `lin-kv`: a linearizable key-value store. */
function linearizableStore(): Service {
  const values = new Map<string, Value>();
  return (_from, request) => {
    const key = canonical(request['key']);
    const { response, write } = apply(request, values.get(key));
    if (write !== undefined) values.set(key, write);
    return response;
  };
}

/** How many states of `seq-kv` are visible at most, including the latest. */
const VISIBLE_STATES = 32;
/** How long a state remains visible after it was replaced, so that a node that keeps reading sees the latest one. */
const VISIBLE_MS = 3_000;

/**
 * `seq-kv`: a sequentially consistent key-value store. A request runs against a random past state that is no older than
 * the last one its node saw. If it would change that state, it runs against the latest state instead.
 */
function sequentialStore(random: Stream, nowMs: () => number): Service {
  /** The values of each key, with the number of the state that introduced each. */
  const versions = new Map<string, { readonly since: number; readonly value: Value }[]>();
  /** When each visible past state was replaced, oldest first. */
  const replacedAt: number[] = [];
  const lastSeen = new Map<string, number>();
  let latest = 0;
  const valueIn = (state: number, key: string): Value | undefined =>
    versions.get(key)?.findLast(({ since }) => since <= state)?.value;
  return (from, request) => {
    const now = nowMs();
    while (replacedAt.length >= VISIBLE_STATES || (replacedAt[0] ?? now) < now - VISIBLE_MS)
      replacedAt.shift();
    const oldest = Math.max(lastSeen.get(from) ?? 0, latest - replacedAt.length);
    const state = oldest + Math.floor(random.unit() * (latest - oldest + 1));
    const key = canonical(request['key']);
    const value = valueIn(state, key);
    const past = apply(request, value);
    if (past.write === undefined || (value !== undefined && canonical(past.write) === canonical(value))) {
      lastSeen.set(from, state);
      return past.response;
    }
    const { response, write } = apply(request, valueIn(latest, key));
    if (write !== undefined) {
      replacedAt.push(now);
      const known = versions.get(key) ?? [];
      const firstVisible = known.findLastIndex(({ since }) => since <= latest - replacedAt.length);
      versions.set(key, [...known.slice(Math.max(0, firstVisible)), { since: ++latest, value: write }]);
    }
    lastSeen.set(from, latest);
    return response;
  };
}

const LWW_REPLICAS = 5;
/** The interval between gossip rounds while there are no requests. */
const GOSSIP_MS = 100;
/** After this many rounds, the replicas have almost certainly converged. */
const MAX_GOSSIP_ROUNDS = 200;

interface LwwReplica {
  readonly index: number;
  /** A Lamport clock. */
  clock: number;
  readonly entries: Map<string, { readonly value: Value; readonly timestamp: number }>;
}

function merge(into: LwwReplica, from: LwwReplica): void {
  into.clock = Math.max(into.clock, from.clock);
  for (const [key, entry] of from.entries) {
    if (entry.timestamp > (into.entries.get(key)?.timestamp ?? -1)) into.entries.set(key, entry);
  }
}

/** `lww-kv`: independent replicas that gossip. The last write wins, so acknowledged writes can be lost. */
function lastWriteWinsStore(random: Stream, nowMs: () => number): Service {
  const replicas = Array.from({ length: LWW_REPLICAS }, (_, index): LwwReplica => ({
    index,
    clock: 0,
    entries: new Map(),
  }));
  const anyReplica = (): LwwReplica => replicas[Math.floor(random.unit() * LWW_REPLICAS)] as LwwReplica;
  let gossipedAt = nowMs();
  return (_from, request) => {
    const due = Math.min(MAX_GOSSIP_ROUNDS, Math.floor((nowMs() - gossipedAt) / GOSSIP_MS));
    for (let round = 0; round <= due; round++) merge(anyReplica(), anyReplica());
    gossipedAt = nowMs();
    const replica = anyReplica();
    const key = canonical(request['key']);
    const { response, write } = apply(request, replica.entries.get(key)?.value);
    if (write !== undefined) {
      // The replica's index breaks ties.
      replica.entries.set(key, { value: write, timestamp: replica.clock++ * LWW_REPLICAS + replica.index });
    }
    return response;
  };
}

/** `lin-tso`: a timestamp oracle, which counts up from 0. */
function timestampOracle(): Service {
  let next = 0;
  return (_from, { type }) =>
    type === 'ts'
      ? { type: 'ts_ok', ts: next++ }
      : failure(ErrorCode.notSupported, `expected ts, but got ${type}`).response;
}

/** Creates the services of a run, by name. The weaker stores draw their stale responses from the seed. */
export function createServices(seed: string, nowMs: () => number): ReadonlyMap<string, Service> {
  return new Map([
    ['lin-kv', linearizableStore()],
    ['seq-kv', sequentialStore(stream(seed, 'service/seq-kv'), nowMs)],
    ['lww-kv', lastWriteWinsStore(stream(seed, 'service/lww-kv'), nowMs)],
    ['lin-tso', timestampOracle()],
  ]);
}
