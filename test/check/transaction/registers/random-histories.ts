import fc from 'fast-check';
import type { Value } from '../../../../src/history/event.js';
import { type Draft, makeHistory } from '../../make-history.js';

type Step = readonly [f: 'r' | 'w', key: string, value: Value];

const drafts = fc.array(
  fc.record({
    process: fc.nat({ max: 2 }),
    begins: fc.nat({ max: 6 }),
    lasts: fc.integer({ min: 1, max: 4 }),
    outcome: fc.constantFrom<'ok' | 'info' | 'fail'>('ok', 'ok', 'ok', 'ok', 'ok', 'ok', 'info', 'fail'),
    steps: fc.array(
      fc.record({
        isRead: fc.boolean(),
        key: fc.constantFrom('x', 'y', 'z'),
        /** Number of versions by which a read lags; -1 for a future read. */
        behind: fc.constantFrom(0, 0, 0, 0, 0, 1, 1, 2, -1),
      }),
      { minLength: 1, maxLength: 4 },
    ),
  }),
  { minLength: 2, maxLength: 5 },
);

/** Small register histories from a store that mixes old and new versions. */
export const registerHistories = drafts.map((transactions) => {
  /** The versions of each register, in transaction order. Each transaction installs its last write. */
  const versions = new Map<string, { readonly by: number; readonly value: Value }[]>();
  let unique = 0;
  const written = transactions.map(({ steps }, by) =>
    steps.map(({ isRead, key }) => {
      if (isRead) return null;
      const all = versions.get(key) ?? [];
      versions.set(key, all);
      if (all.at(-1)?.by === by) all.pop();
      all.push({ by, value: ++unique });
      return unique;
    }),
  );
  /** When each process becomes idle. */
  const free = new Map<number, number>();
  const made = transactions.map(({ process, begins, lasts, outcome, steps }, number): Draft => {
    const own = new Map<string, Value>();
    const done = steps.map(({ isRead, key, behind }, index): Step => {
      if (!isRead) {
        const value = written[number]?.[index] as Value;
        own.set(key, value);
        return ['w', key, value];
      }
      const others = (versions.get(key) ?? []).filter(({ by }) => by !== number);
      const latest = others.findLastIndex(({ by }) => by < number);
      return ['r', key, own.get(key) ?? others[latest - behind]?.value ?? null];
    });
    const from = Math.max(10 * begins + number, free.get(process) ?? 0);
    const to = from + 10 * lasts + number;
    free.set(process, to + 1);
    const input = done.map(([f, key, value]): Step => [f, key, f === 'r' ? null : value]);
    return {
      process: outcome === 'info' ? 10 + number : process,
      f: 'txn',
      value: outcome === 'ok' ? done : input,
      input,
      invoked: from,
      ended: to,
      type: outcome,
    };
  });
  return makeHistory(...made);
});
