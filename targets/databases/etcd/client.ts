import { type ClientFunctions, type OpenClient, Refused, type Value } from 'splitbrain';
import type { Address } from '../connection.js';
import { inspection, parseValue } from '../database.js';
import { sendHttp } from '../http.js';

const PREFIX = 'objects/';
/** The exclusive end of the range of keys with `PREFIX`: "0" follows "/". */
const PREFIX_END = 'objects0';
/** Time to live of a lock's lease. Clients never renew it, as if they were paused. */
const LEASE_TTL_S = 1;

/** gRPC status codes. */
const INVALID_ARGUMENT = 3;
const NOT_FOUND = 5;

/**
 * Calls a method, such as `kv/put`, through etcd's gRPC gateway.
 * @throws Refused if the call definitely had no effect. Most errors are indeterminate, including "database space
 * exceeded", which etcd may return for a write that it applied.
 */
export async function call<Response>(
  node: Address,
  method: string,
  body: object,
  signal: AbortSignal,
): Promise<Response> {
  const response = await sendHttp(node, { method: 'POST', path: `/v3/${method}`, body, signal });
  if (response.status === 200) return response.body as Response;
  const { code, message } = response.body as { readonly code: number; readonly message: string };
  const isDefinite =
    message.startsWith('etcdserver: ') &&
    (code === INVALID_ARGUMENT || code === NOT_FOUND || message === 'etcdserver: too many requests');
  throw isDefinite ? new Refused(message) : new Error(message);
}

const encode = (text: string): string => Buffer.from(text).toString('base64');
const decode = (base64: string): string => Buffer.from(base64, 'base64').toString();

const putRequest = (key: string, value: Value): object => ({
  key: encode(PREFIX + key),
  value: encode(JSON.stringify(value)),
});

/**
 * Reads one key, or all keys if it is undefined.
 * @param serializable true to read the member's local state without consulting a quorum
 */
export async function range(
  node: Address,
  key: string | undefined,
  serializable: boolean,
  signal: AbortSignal,
): Promise<ReadonlyMap<string, Value>> {
  const keys =
    key === undefined
      ? { key: encode(PREFIX), range_end: encode(PREFIX_END) }
      : { key: encode(PREFIX + key) };
  type RangeResponse = { kvs?: { key: string; value: string }[] };
  const { kvs = [] } = await call<RangeResponse>(node, 'kv/range', { ...keys, serializable }, signal);
  return new Map(kvs.map((kv) => [decode(kv.key).slice(PREFIX.length), parseValue(decode(kv.value))]));
}

/** Returns the lock operations. A lock is a key with a lease, and its create revision is the fencing token. */
function lockOperations(node: Address, isFenced: boolean): ClientFunctions {
  const tokens = new Map<string, number>();
  const keyOf = (lock: string): string => encode(`locks/${lock}`);
  const txn = (compare: object, request: object, signal: AbortSignal) =>
    call<{ succeeded?: true; header: { revision: string } }>(
      node,
      'kv/txn',
      { compare: [compare], success: [request] },
      signal,
    );
  const ifHeld = (lock: string, token: number) => ({
    key: keyOf(lock),
    target: 'CREATE',
    create_revision: token,
  });

  function tokenOf(lock: string): number {
    const token = tokens.get(lock);
    if (token === undefined) throw new Refused('The client does not hold the lock');
    return token;
  }

  return {
    async acquire(lock, _, { signal }) {
      const { ID: lease } = await call<{ ID: string }>(node, 'lease/grant', { TTL: LEASE_TTL_S }, signal);
      const key = keyOf(lock);
      const ifAbsent = { key, target: 'VERSION', version: 0 };
      const { succeeded, header } = await txn(ifAbsent, { request_put: { key, lease } }, signal);
      if (!succeeded) throw new Refused('Another client holds the lock');
      tokens.set(lock, Number(header.revision));
      return tokenOf(lock);
    },
    async release(lock, _, { signal }) {
      const token = tokenOf(lock);
      tokens.delete(lock);
      await txn(ifHeld(lock, token), { request_delete_range: { key: keyOf(lock) } }, signal);
      return null;
    },
    async 'fenced-write'(lock, value, { signal }) {
      const token = tokenOf(lock);
      const put = putRequest(lock, value);
      if (isFenced) {
        const { succeeded } = await txn(ifHeld(lock, token), { request_put: put }, signal);
        if (!succeeded) throw new Refused("The lock's lease has expired");
      } else {
        await call(node, 'kv/put', put, signal);
      }
      return { token, value };
    },
  };
}

/** Opens an etcd client, which talks only to its own node. */
export const openClient: OpenClient = (node) => {
  const serializable = node.options['reads'] === 'serializable';
  return {
    read: async (key, _, { signal }) => (await range(node, key, serializable, signal)).get(key) ?? null,
    write: async (key, value, { signal }) =>
      void (await call(node, 'kv/put', putRequest(key, value), signal)),
    async 'multi-read'(_, value, { signal }) {
      const values = await range(node, undefined, serializable, signal);
      return Object.fromEntries(Object.keys(value as object).map((key) => [key, values.get(key) ?? null]));
    },
    inspect: async (_, __, { signal }) => inspection(await range(node, undefined, true, signal)),
    ...lockOperations(node, node.options['fencing'] === 'transactions'),
  };
};
