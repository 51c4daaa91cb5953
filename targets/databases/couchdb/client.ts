import type { OpenClient } from 'splitbrain';
import { all, inspect, picked, replace } from './documents.js';
import type { CouchOptions } from './options.js';

/** Opens the client of a process. It speaks only to its own node, and repeats nothing. */
export const openClient: OpenClient = ({ host, port, options }) => {
  const { conflicts } = options as CouchOptions;
  const place = { host, port };
  const versionsOf = conflicts === 'merged' ? all : picked;
  /** Revisions of each document that the client has seen last. */
  const seen = new Map<string, readonly string[]>();
  return {
    async open(key, _, { signal }) {
      const versions = await versionsOf(place, key, signal);
      seen.set(
        key,
        versions.map(({ _rev }) => _rev),
      );
      return versions.map(({ value }) => value);
    },
    async save(key, value, { signal }) {
      seen.set(key, [await replace(place, key, seen.get(key) ?? [], value, signal)]);
    },
    async read(key, _, { signal }) {
      const [version] = await picked(place, key, signal);
      return version?.value ?? null;
    },
    async write(key, value, { signal }) {
      const before = await picked(place, key, signal);
      await replace(
        place,
        key,
        before.map(({ _rev }) => _rev),
        value,
        signal,
      );
    },
    inspect: (_, __, { signal }) => inspect(place, signal),
  };
};
