import type { Value } from 'splitbrain';
import type { Change, Payload, Statement } from './payload.js';
import { firstRow, type RowSource, sameValue } from './row-source.js';
import type { Surroundings } from './surroundings.js';

/** The changes that a command makes to the data, and the result for its client. */
export interface Effect {
  readonly changes: readonly Change[];
  readonly result: Value;
}

type Command = (statement: Statement, rows: RowSource, surroundings: Surroundings) => Effect;

/** The requests that change data, by type. */
export const commands: Readonly<Record<string, Command>> = {
  write: ({ key, value }) => setTo(key, value),
  delete: ({ key }) => setTo(key, null),
  add: ({ key, value }, rows) => {
    const before = rows.value(key);
    const row = (typeof before === 'number' ? before : 0) + (value as number);
    return { changes: [{ key, row }], result: value };
  },
  increment: ({ key }, rows) => {
    const before = rows.value(key);
    const row = (typeof before === 'number' ? before : 0) + 1;
    return { changes: [{ key, row }], result: null };
  },
  /** Appends an element to a list. */
  push: ({ key, value }, rows) => {
    const before = rows.value(key);
    const list = Array.isArray(before) ? (before as readonly Value[]) : [];
    return { changes: [{ key, row: [...list, value] }], result: value };
  },
  /** Sets a row to `NOW()`. */
  'write-now': ({ key }, _, { now }) => setTo(key, now),
  /** Sets a row to `RAND()`. */
  'write-random': ({ key }, _, { random }) => setTo(key, random),
  /** Sets a row to `UUID()`. */
  'write-uuid': ({ key }, _, { uuid }) => setTo(key, uuid),
  /** Sets a row to `SYSDATE()`. */
  'write-sysdate': ({ key }, _, { sysdate }) => setTo(key, sysdate),
  insert: (statement, rows) => insertInto(statement, rows, Number),
  /** Like `insert`, but the ids begin with the term, and are counted anew in each. */
  'insert-in-term': (statement, rows, { term }) =>
    insertInto(statement, rows, (next) => `${term}-${next}`, `${term}-`),
  /** Inserts into a table with a trigger, whose side effect is a row that says on which node the insert ran. */
  'audited-insert': (statement, rows, { host }) => {
    const { changes, result } = insertInto(statement, rows, Number);
    return { changes: [...changes, { key: `${statement.key}/audit/${result}`, row: host }], result };
  },
  /** `UPDATE table SET value = to WHERE value = from LIMIT 1`: the order of a scan decides which row changes. */
  'update-one': ({ key: table, value }, rows) => {
    const { from, to } = value as { readonly from: Value; readonly to: Value };
    const key = firstRow(rows, (name, held) => name.startsWith(`${table}/`) && sameValue(held, from));
    return key === undefined ? { changes: [], result: null } : { changes: [{ key, row: to }], result: key };
  },
  /**
   * Gives a lock to the session that asks, with a token greater than any before. It expires by the leader's clock, or
   * never. The result is null if another session holds the lock.
   */
  acquire: ({ key, value }, rows, { now }) => {
    const { holder, ttlMs } = value as { readonly holder: number; readonly ttlMs: number };
    const before = lockIn(rows.value(key));
    const isHeld = before.holder !== null && (before.untilMs === null || before.untilMs > now);
    if (isHeld && before.holder !== holder) return { changes: [], result: null };
    const token = isHeld ? before.token : before.token + 1;
    const untilMs = ttlMs > 0 ? now + ttlMs : null;
    return { changes: [{ key, row: { holder, token, untilMs } }], result: token };
  },
  /** Releases a lock if the session that asks still holds it. */
  release: ({ key, value }, rows) => {
    const before = lockIn(rows.value(key));
    if (before.holder !== value) return { changes: [], result: null };
    return { changes: [{ key, row: { ...before, holder: null, untilMs: null } }], result: null };
  },
};

/** Inserts a row with an auto-increment id: one more than the last id that begins in the same way. */
function insertInto<Id extends string | number>(
  { key, value }: Statement,
  rows: RowSource,
  idOf: (next: number) => Id,
  beginning = '',
): Effect & { readonly result: Id } {
  const counter = sequenceOf(key, beginning);
  const last = rows.value(counter);
  const next = (typeof last === 'number' ? last : 0) + 1;
  const id = idOf(next);
  return {
    changes: [
      { key: counter, row: next },
      { key: rowKey(key, id), row: value },
    ],
    result: id,
  };
}

/** Returns the key of the row with this id in a table. */
export const rowKey = (table: string, id: string | number): string => `${table}/${id}`;

/** Returns the key under which a table's auto-increment stores the last number that it gave out. */
const sequenceOf = (table: string, beginning = ''): string => `${table}/${beginning}last`;

/** Returns whether a row is the state of an auto-increment, and was not written by a client. */
export const isSequence = (key: string): boolean => /\/(\d+-)?last$/.test(key);

/** A lock as it is stored. When it is released, its last token is kept. */
type Lock = { readonly holder: number | null; readonly token: number; readonly untilMs: number | null };

const lockIn = (row: Value): Lock => (row ?? { holder: null, token: 0, untilMs: null }) as Lock;

const setTo = (key: string, row: Value): Effect => ({ changes: [{ key, row }], result: row });

/**
 * Returns the changes that an entry of the log makes to a node's data. `local` returns the values of functions on that
 * node.
 */
export function changesOf(payload: Payload, rows: RowSource, local: () => Surroundings): readonly Change[] {
  switch (payload.kind) {
    case 'no-op':
    case 'members':
      return [];
    case 'rows':
      return payload.changes;
    case 'pages':
      return payload.pages.flat();
    case 'images':
      return payload.images.flatMap((image) => {
        if ('key' in image) return [image];
        const key = firstRow(rows, (_, value) => sameValue(value, image.old));
        return key === undefined ? [] : [{ key, row: image.row }];
      });
    case 'statement': {
      const { statement, fixed } = payload;
      return commands[statement.type]?.(statement, rows, { ...local(), ...fixed }).changes ?? [];
    }
  }
}
