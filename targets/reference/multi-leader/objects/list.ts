import { compareWrites, type Write } from '../write.js';
import type { ObjectKind } from './object-kind.js';

/** A list that is appended to. All leaders put its elements in the order of their times. */
export const list = (): ObjectKind => ({
  changes: ['append'],
  take(held, write) {
    let at = held.length;
    while (at > 0 && compareWrites(held[at - 1] as Write, write) > 0) at--;
    return [...held.slice(0, at), write, ...held.slice(at)];
  },
  value: (held) => held.map(({ value }) => value),
});
