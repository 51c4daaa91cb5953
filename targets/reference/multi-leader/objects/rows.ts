import { compareWrites, type Write } from '../write.js';
import type { KindContext, ObjectKind } from './object-kind.js';

/** A row with the id that it was given. */
interface Row {
  readonly id: number;
  readonly row: unknown;
}

const rowOf = ({ value }: Write): Row => value as Row;

/**
 * A table whose rows get the next free number as their id. With `ids=interleaved` each leader has numbers of its own: with three
 * leaders the second one gives out 2, 5, 8 (`auto_increment_offset` and `auto_increment_increment` of MySQL). With
 * `ids=sequential` it takes the next number after those that it knows.
 */
export function rows({ node, nodes, options, bugs }: KindContext): ObjectKind {
  const offset = nodes.indexOf(node) + 1;
  let given = 0;
  return {
    changes: ['insert'],
    prepare(held, _f, row) {
      const known = held.reduce((most, write) => Math.max(most, rowOf(write).id), 0);
      const last = bugs.has('ids-in-memory') ? given : known;
      const step = bugs.has('id-increment-too-small') ? Math.max(1, nodes.length - 1) : nodes.length;
      const next = Math.max(0, Math.ceil((last + 1 - offset) / step));
      const id = options.ids === 'sequential' ? last + 1 : offset + next * step;
      given = id;
      return { value: { id, row }, answer: id };
    },
    take(held, write) {
      const before = held.find((one) => rowOf(one).id === rowOf(write).id);
      if (!before) return [...held, write];
      return compareWrites(write, before) > 0 ? [...held.filter((one) => one !== before), write] : held;
    },
    value: (held) =>
      Object.fromEntries(
        held
          .map(rowOf)
          .sort((a, b) => a.id - b.id)
          .map(({ id, row }) => [id, row]),
      ),
  };
}
