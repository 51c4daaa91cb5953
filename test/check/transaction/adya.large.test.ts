import fc from 'fast-check';
import { expect, test } from 'vitest';
import { assertConsistent } from '../../../src/check/pipeline/hierarchy.js';
import { checkerOf } from '../../../src/check/pipeline/registry.js';
import { isolationCheckers } from '../../../src/check/transaction/checkers.js';
import { adyaLevels, levelsOf, type MicroOp, type Txn, variantsOf } from './adya.js';
import { historyOf } from './txn-history.js';

const runs = Number(process.env['RUNS'] ?? (process.env['SPLITBRAIN_NIGHTLY'] ? 10_000 : 300));
const settings = { minEvidence: 0, maxAnomalies: 2 };
const KEYS = ['x', 'y'];
const MAX_WRITES_PER_KEY = 4;

/**
 * Histories of a store without concurrency control: the steps of transactions run interleaved, so reads are dirty, intermediate and
 * aborted. Some reads are also stale, from the future, garbage, duplicated, reordered or incomplete.
 */
const historiesOf = (write: 'w' | 'append'): fc.Arbitrary<readonly Txn[]> =>
  fc
    .noShrink(fc.noBias(fc.infiniteStream(fc.noBias(fc.nat({ max: 9_999 })), { noHistory: true })))
    .map((numbers) => {
      const below = (limit: number): number => (numbers.next().value as number) % limit;
      const pick = <Item>(...items: readonly Item[]): Item => items[below(items.length)] as Item;
      const plans = Array.from({ length: 2 + below(3) }, () =>
        Array.from({ length: 1 + below(3) }, () => ({
          key: pick(...KEYS),
          isRead: pick(true, false),
          value: 0,
          seen: 0,
        })),
      );
      const logs = new Map(KEYS.map((key) => [key, [] as { txn: number; value: number }[]]));
      const pending = plans.map((steps) => [...steps]);
      const isSerial = pick(true, false);
      for (let value = 1; pending.some(({ length }) => length > 0); value++) {
        const ready = [...pending.keys()].filter((txn) => pending[txn]?.length);
        const txn = isSerial ? (ready[0] as number) : pick(...ready);
        const step = pending[txn]?.shift() as (typeof plans)[0][0];
        const log = logs.get(step.key) ?? [];
        step.isRead ||= log.length >= MAX_WRITES_PER_KEY;
        Object.assign(step, { value, seen: log.length });
        if (!step.isRead) log.push({ txn, value });
      }
      const isCorrupt = pick(true, false, false);
      const free = new Map<number, number>();
      return plans.map((steps, txn): Txn => {
        const ops = steps.map(({ key, isRead, value, seen }): MicroOp => {
          if (!isRead) return { f: write, key, value };
          const log = logs.get(key) ?? [];
          const lag = pick(0, 0, 0, 1, 2, -1);
          // A stale read usually still shows the transaction's own writes.
          const values = log
            .filter((entry, index) => index < seen - lag || (index < seen && entry.txn === txn))
            .map((entry) => entry.value);
          const corruptions = [
            [...values, 99],
            [...values, ...values],
            values.toReversed(),
            values.slice(1),
            values.slice(0, -1),
            log.map((entry) => entry.value),
          ];
          const result = isCorrupt && below(3) === 0 ? pick(...corruptions) : values;
          return { f: 'r', key, value: write === 'append' ? result : (result.at(-1) ?? null) };
        });
        const outcome = pick<Txn['outcome']>('ok', 'ok', 'ok', 'ok', 'ok', 'ok', 'info', 'fail');
        const process = outcome === 'info' ? 10 + txn : below(3);
        const start = Math.max(10 * below(6) + txn, free.get(process) ?? 0);
        const end = start + 10 * (1 + below(4));
        free.set(process, end + 1);
        return { process, start, end, outcome, ops };
      });
    });

test.each(['append', 'w'] as const)(
  'every level of Adya agrees with brute force in both directions (%s)',
  (write) => {
    const verdicts = new Set<string>();
    const kinds = new Set<string>();
    fc.assert(
      fc.property(historiesOf(write), (txns) => {
        const history = historyOf(txns);
        const results = isolationCheckers.map((checker) => checker.check(history, settings));
        assertConsistent(results);
        for (const { kind } of results.flatMap(({ anomalies }) => anomalies)) kinds.add(kind);
        const expected = levelsOf(txns);
        const found = new Map(results.map((result) => [result.guarantee, result]));
        found.set('per-key-linearizability', checkerOf('per-key-linearizability').check(history, settings));
        const isLinearizable = KEYS.every((key) =>
          levelsOf(txns.map((txn) => ({ ...txn, ops: txn.ops.filter((op) => op.key === key) }))).has(
            'strict-serializability',
          ),
        );
        const wrong = [...adyaLevels.flatMap(variantsOf), 'per-key-linearizability'].filter((name) => {
          const holds = name === 'per-key-linearizability' ? isLinearizable : expected.has(name);
          const result = found.get(name);
          verdicts.add(`${name} ${holds}`);
          return result?.holds !== (holds && result?.evidence.checked === 0 ? 'unknown' : holds);
        });
        expect(wrong, JSON.stringify({ txns, expected: [...expected] })).toEqual([]);
      }),
      { numRuns: runs, seed: runs },
    );
    expect(verdicts.size).toBe(2 * (3 * adyaLevels.length + 1));
    expect([...kinds]).toEqual(
      expect.arrayContaining([
        'garbage-read',
        'future-read',
        'intermediate-read',
        'aborted-read',
        'internal-inconsistency',
        'write-cycle',
        'circular-information',
      ]),
    );
  },
  600_000,
);
