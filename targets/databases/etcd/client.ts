import type { OpenClient, ServerContext, Value } from 'splitbrain';
import { call } from './call.js';
import { Locks } from './locks.js';
import { putting, read } from './objects.js';
import type { EtcdOptions } from './options.js';

/** Maximum milliseconds until a node that is asked whether it serves must have answered. */
const ANSWERS_WITHIN_MS = 1_000;

/** Returns whether a node answers reads of this kind. */
async function answers(place: ServerContext, serializable: boolean): Promise<boolean> {
  try {
    await read(place, '', serializable, AbortSignal.timeout(ANSWERS_WITHIN_MS));
    return true;
  } catch {
    return false;
  }
}

/** Returns whether a node serves. Alone it answers only serializable reads. */
export const serves = (place: ServerContext): Promise<boolean> => answers(place, true);

/** Returns whether a node has all that was written, which only a majority can tell it. */
export const isJoined = (place: ServerContext): Promise<boolean> => answers(place, false);

/** Opens the client of a process. It calls only its own node, and repeats nothing. */
export const openClient: OpenClient = ({ host, port, options }) => {
  const { reads, fencing } = options as EtcdOptions;
  const place = { host, port };
  const isSerializable = reads === 'serializable';
  const locks = new Locks(place);
  return {
    async read(key, _, { signal }) {
      const found = await read(place, key, isSerializable, signal);
      return found.get(key) ?? null;
    },
    async write(key, value, { signal }) {
      await call(place, 'kv/put', putting(key, value), signal);
    },
    async 'multi-read'(_, value, { signal }) {
      const found = await read(place, undefined, isSerializable, signal);
      return Object.fromEntries(
        Object.keys(value as object).map((key): [string, Value] => [key, found.get(key) ?? null]),
      );
    },
    async inspect(_, __, { signal }) {
      const found = await read(place, undefined, true, signal);
      return Object.fromEntries([...found].map(([key, value]) => [key, { value }]));
    },
    acquire: (lock, _, { signal }) => locks.acquire(lock, signal),
    release: (lock, _, { signal }) => locks.release(lock, signal),
    'fenced-write': (lock, value, { signal }) => locks.write(lock, value, fencing === 'transactions', signal),
  };
};
