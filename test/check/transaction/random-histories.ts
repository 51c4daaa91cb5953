import fc from 'fast-check';
import type { Value } from '../../../src/history/event.js';
import { type Draft, makeHistory } from '../make-history.js';

/** A step of a transaction on a list. */
export type Step = readonly [f: 'append' | 'r' | 'w', key: string, value: Value];

/** Creates a transaction of a process, with its times. */
export const txn = (process: number, invoked: number, ended: number, ...value: readonly Step[]): Draft => ({
  process,
  f: 'txn',
  value,
  invoked,
  ended,
});

const drafts = fc.array(
  fc.record({
    process: fc.nat({ max: 2 }),
    begins: fc.nat({ max: 6 }),
    lasts: fc.integer({ min: 1, max: 4 }),
    isAcknowledged: fc.constantFrom(true, true, true, true, false),
    steps: fc.array(
      fc.record({
        isRead: fc.boolean(),
        key: fc.constantFrom('x', 'y', 'z'),
        behind: fc.constantFrom(0, 0, 0, 1, 2),
      }),
      { minLength: 1, maxLength: 3 },
    ),
  }),
  { minLength: 2, maxLength: 5 },
);

/** Small list histories from a store that often returns stale data and may interleave the appends of transactions. */
export const histories = fc.tuple(drafts, fc.boolean()).map(([transactions, isMixed]) => {
  const lists = new Map<string, number[]>();
  let unique = 0;
  /** When each process becomes idle. */
  const free = new Map<number, number>();
  const made = transactions.map(({ process, begins, lasts, isAcknowledged, steps }, number): Draft => {
    const own = new Map<string, number[]>();
    const done = steps.map(({ isRead, key, behind }): Step => {
      const mine = own.get(key) ?? [];
      own.set(key, mine);
      const list = lists.get(key) ?? [];
      if (isRead) return ['r', key, [...list.slice(0, Math.max(0, list.length - behind)), ...mine]];
      mine.push(++unique);
      return ['append', key, unique];
    });
    for (const [key, mine] of own) {
      const list = lists.get(key) ?? [];
      // A different order in each list interleaves the writes of transactions.
      const position = isMixed && key === 'y' ? Math.max(0, list.length - 1) : list.length;
      lists.set(key, list.toSpliced(position, 0, ...mine));
    }
    const from = Math.max(10 * begins + number, free.get(process) ?? 0);
    const to = from + 10 * lasts + number;
    free.set(process, to + 1);
    const draft = txn(isAcknowledged ? process : 10 + number, from, to, ...done);
    if (isAcknowledged) return draft;
    return {
      ...draft,
      type: 'info',
      input: done.map(([f, key, value]) => [f, key, f === 'r' ? null : value]),
    };
  });
  return makeHistory(...made);
});

/** Small histories of inserts, deletes and predicate reads, from a store that loses some changes. */
export const rowHistories = fc
  .array(
    fc.record({
      process: fc.nat({ max: 2 }),
      begins: fc.nat({ max: 6 }),
      lasts: fc.integer({ min: 1, max: 4 }),
      steps: fc.array(
        fc.record({
          action: fc.constantFrom('r', 'r', 'add', 'remove'),
          key: fc.constantFrom('x', 'y'),
          without: fc.constantFrom(-1, -1, -1, 0, 1),
        }),
        { minLength: 1, maxLength: 3 },
      ),
    }),
    { minLength: 2, maxLength: 5 },
  )
  .map((transactions) => {
    const sets = new Map<string, number[]>();
    let unique = 0;
    const free = new Map<number, number>();
    return makeHistory(
      ...transactions.map(({ process, begins, lasts, steps }, number): Draft => {
        /** The rows that the transaction changed itself, which it always sees correctly. */
        const own = new Set<number>();
        const done = steps.map(({ action, key, without }): readonly [string, string, Value] => {
          const held = sets.get(key) ?? [];
          if (action === 'r')
            return ['r', key, held.filter((row, index) => own.has(row) || index !== without)];
          const row = action === 'remove' ? held[0] : ++unique;
          if (row === undefined) return ['r', key, []];
          own.add(row);
          sets.set(key, action === 'remove' ? held.slice(1) : [...held, row]);
          return [action, key, row];
        });
        const from = Math.max(10 * begins + number, free.get(process) ?? 0);
        const to = from + 10 * lasts + number;
        free.set(process, to + 1);
        return { process, f: 'txn', value: done, invoked: from, ended: to };
      }),
    );
  });
