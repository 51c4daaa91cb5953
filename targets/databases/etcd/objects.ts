import type { Value } from 'splitbrain';
import type { Place } from '../http.js';
import { call } from './call.js';

const FOLDER = 'objects/';

/** Returns a text as etcd's JSON gateway wants keys and values. */
export const encode = (text: string): string => Buffer.from(text).toString('base64');

const decode = (text: string): string => Buffer.from(text, 'base64').toString();

/** The request that gives an object a value, for `kv/put` and for transactions. */
export const putting = (key: string, value: Value): { readonly key: string; readonly value: string } => ({
  key: encode(FOLDER + key),
  value: encode(JSON.stringify(value)),
});

interface Found {
  readonly kvs?: readonly { readonly key: string; readonly value: string }[];
}

/**
 * Returns the value of an object, or of all objects, by key.
 * @param serializable whether the node answers at once, with what it has
 */
export async function read(
  place: Place,
  key: string | undefined,
  serializable: boolean,
  signal: AbortSignal,
): Promise<ReadonlyMap<string, Value>> {
  // "0" follows "/", so the range has all keys that begin with the folder.
  const range =
    key === undefined
      ? { key: encode(FOLDER), range_end: encode('objects0') }
      : { key: encode(FOLDER + key) };
  const { kvs = [] } = await call<Found>(place, 'kv/range', { ...range, serializable }, signal);
  return new Map(
    kvs.map((kv) => [decode(kv.key).slice(FOLDER.length), JSON.parse(decode(kv.value)) as Value]),
  );
}
