import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { explainAnomaly } from '../../../reports/model/anomalies.js';
import type { CheckResult } from '../../../src/api/checker.js';
import { plainText } from '../../../src/base/sentence.js';
import { bankTotals } from '../../../src/check/counter/bank.js';
import { checkersFor } from '../../../src/check/pipeline/registry.js';
import type { Value } from '../../../src/history/event.js';
import type { History } from '../../../src/history/operation.js';
import { type Draft, makeHistory, restrict } from '../make-history.js';

const RUNS = Number(process.env['RUNS'] ?? 4000);

function transfer(process: number, from: string, to: string, amount: number, invoked: number): Draft {
  const value = { from, to, amount };
  return { process, f: 'transfer', value, input: value, invoked, ended: invoked + 5 };
}

function read(process: number, value: Value, invoked: number, ended = invoked + 5): Draft {
  return { process, f: 'read', value, invoked, ended };
}

function initial(value: Value, invoked: number): Draft {
  return { process: 9, f: 'initial', value, input: value, invoked, ended: invoked + 5 };
}

const check = (history: History, negativeBalances?: boolean): CheckResult =>
  bankTotals.check(history, {
    minEvidence: 1,
    maxAnomalies: 100,
    ...(negativeBalances !== undefined && { negativeBalances }),
  });
const found = (...drafts: readonly Draft[]) => check(makeHistory(...drafts)).anomalies;
const explanations = (...drafts: readonly Draft[]): string[] =>
  found(...drafts).map((anomaly) => {
    const { headline, sentence } = explainAnomaly(anomaly, makeHistory(...drafts));
    return `${headline}. ${plainText(sentence)}`;
  });

describe('bank-totals', () => {
  it('rejects a read whose total differs from that of the first, and explains it', () => {
    const drafts = [
      read(1, { a: 7, b: 3 }, 0),
      transfer(2, 'a', 'b', 5, 10),
      read(3, { a: 2, b: 3 }, 20),
      read(3, { a: 2, b: 8 }, 30),
      read(3, { a: 7, b: 8 }, 40),
    ];
    expect(check(makeHistory(...drafts))).toEqual({
      guarantee: 'bank-totals',
      holds: false,
      anomalyCount: 2,
      evidence: { checked: 3, what: 'reads compared with the expected total' },
      anomalies: [
        {
          kind: 'wrong-total',
          guarantee: 'bank-totals',
          operations: [0, 4],
          relations: [{ from: 0, to: 4, reason: 'real time' }],
          facts: { expected: 10, total: 5 },
        },
        {
          kind: 'wrong-total',
          guarantee: 'bank-totals',
          operations: [0, 8],
          relations: [{ from: 0, to: 8, reason: 'real time' }],
          facts: { expected: 10, total: 15 },
        },
      ],
    });
    expect(explanations(...drafts)).toMatchInlineSnapshot(`
      [
        "Incorrect total in the bank. Client 1's read of the bank, the first to complete (5 ns), found a total of 10. At 20 ns, client 3 read all balances and found a total of 5. The total is too low by 5, which no transfer can explain.",
        "Incorrect total in the bank. Client 1's read of the bank, the first to complete (5 ns), found a total of 10. At 40 ns, client 3 read all balances and found a total of 15. The total is too high by 5, which no transfer can explain.",
      ]
    `);
  });

  it('uses the total of the initial balances, if they are recorded', () => {
    const drafts = [initial({ a: 7, b: 3 }, 0), read(1, { a: 2, b: 3 }, 10), transfer(2, 'a', 'b', 5, 10)];
    expect(found(...drafts)).toMatchObject([{ operations: [0, 2], facts: { expected: 10, total: 5 } }]);
    expect(explanations(...drafts)).toMatchInlineSnapshot(`
      [
        "Incorrect total in the bank. The initial balances of the bank total 10. At 10 ns, client 1 read all balances and found a total of 5. The total is too low by 5, which no transfer can explain.",
      ]
    `);
    expect(found({ ...(drafts[0] as Draft), value: null }, read(1, { a: 7, b: 3 }, 10))).toEqual([]);
  });

  it('rejects an overdrawn account, unless that is allowed', () => {
    const drafts = [read(1, { a: 7, b: 3 }, 0), transfer(2, 'a', 'b', 8, 10), read(3, { a: -1, b: 11 }, 20)];
    expect(found(...drafts)).toMatchObject([
      { kind: 'negative-balance', operations: [4], facts: { account: 'a', balance: -1 } },
    ]);
    expect(explanations(...drafts)).toMatchInlineSnapshot(`
      [
        "Negative balance in the bank. At 20 ns, client 3 read all balances, and account a had -1. The account is overdrawn.",
      ]
    `);
    expect(check(makeHistory(...drafts), true)).toMatchObject({ holds: true });
  });

  it('counts a missing account as empty', () => {
    expect(
      found(read(1, { a: 7, b: 3 }, 0), read(1, { a: 10 }, 10), read(1, { a: 10, b: null }, 20)),
    ).toEqual([]);
    expect(found(read(1, { a: 7, b: 3 }, 0), read(1, { a: 7 }, 10))).toHaveLength(1);
  });

  it('checks the bank of each key separately, and ignores reads that did not succeed', () => {
    const of = (key: string, draft: Draft): Draft => ({ ...draft, key });
    expect(found(of('x', read(1, { a: 7 }, 0)), of('y', read(1, { a: 3 }, 10)))).toEqual([]);
    expect(found(of('x', read(1, { a: 7 }, 0)), of('x', read(1, { a: 3 }, 10)))).toMatchObject([
      { key: 'x' },
    ]);
    expect(found(read(1, { a: 7 }, 0), { ...read(1, null, 10), type: 'fail' })).toEqual([]);
  });

  it('is unknown with a single read', () => {
    expect(check(makeHistory(read(1, { a: 7 }, 0)))).toMatchObject({ holds: 'unknown' });
  });

  it('rejects a result without balances', () => {
    expect(() => found(read(1, 7, 0))).toThrow(
      'Line 2, index 1: expected the balances of this read to be integers by account, such as {"a": 7, "b": 3}, but found 7.',
    );
    expect(() => found(read(1, { a: 0.1 }, 0))).toThrow('such as cents');
  });

  it('applies to histories of transfers', () => {
    const names = (...drafts: readonly Draft[]) =>
      checkersFor(makeHistory(...drafts)).flatMap(({ operations, guarantee }) =>
        operations ? [guarantee] : [],
      );
    expect(names(transfer(1, 'a', 'b', 1, 0), read(2, { a: 1, b: 1 }, 10))).toEqual(['bank-totals']);
    expect(names(read(2, 1, 10))).not.toContain('bank-totals');
  });
});

const arbitraryReads = fc
  .array(
    fc.record({
      a: fc.integer({ min: -1, max: 4 }),
      b: fc.integer({ min: -1, max: 4 }),
      invoked: fc.nat({ max: 20 }),
      duration: fc.integer({ min: 1, max: 9 }),
    }),
    { maxLength: 8 },
  )
  .map((steps) =>
    steps.map(({ a, b, invoked, duration }, process) => read(process, { a, b }, invoked, invoked + duration)),
  );

describe('random histories', () => {
  it('agree with the definition, with witnesses that need each operation', () => {
    const seen = new Set<string>();
    fc.assert(
      fc.property(arbitraryReads, (drafts) => {
        const history = makeHistory(...drafts);
        const balances = history.operations.map(({ output }) =>
          Object.values(output as Record<string, number>),
        );
        const totals = balances.map((each) => each.reduce((sum, balance) => sum + balance, 0));
        const ends = history.operations.map(({ completedIndex }) => completedIndex);
        const total = totals[ends.indexOf(Math.min(...ends))];
        const wrong = totals.filter((sum) => sum !== total).length;
        const negative = balances.filter((each) => each.some((balance) => balance < 0)).length;
        const { anomalies } = check(history);
        expect(anomalies.filter(({ kind }) => kind === 'wrong-total')).toHaveLength(wrong);
        expect(anomalies.filter(({ kind }) => kind === 'negative-balance')).toHaveLength(negative);
        for (const { kind, operations } of anomalies) {
          seen.add(kind);
          const among = (indexes: readonly number[]) =>
            check(restrict(history, indexes)).anomalies.map((anomaly) => anomaly.kind);
          expect(among(operations)).toContain(kind);
          for (const left of operations) {
            expect(among(operations.filter((index) => index !== left))).not.toContain(kind);
          }
        }
      }),
      { numRuns: RUNS },
    );
    expect(seen.size).toBe(2);
  });
});

describe.each([100, 10_000])('%d operations', (count) => {
  function lawful(corrupt?: (balances: { a: number; b: number }) => Value): Draft[] {
    let [a, b] = [50, 50];
    return Array.from({ length: count }, (_, turn): Draft => {
      const [process, time] = [turn % 5, turn * 10];
      if (turn % 2 === 0)
        return read(process, turn === count / 2 && corrupt ? corrupt({ a, b }) : { a, b }, time);
      const amount = turn % 4 === 1 ? 3 : -3;
      [a, b] = [a - amount, b + amount];
      return amount > 0
        ? transfer(process, 'a', 'b', amount, time)
        : transfer(process, 'b', 'a', -amount, time);
    });
  }

  it('finds nothing in a correct history', () => {
    const { holds, evidence } = check(makeHistory(...lawful()));
    expect({ holds, checked: evidence.checked }).toEqual({ holds: true, checked: count / 2 - 1 });
  });

  it.each<[string, (balances: { a: number; b: number }) => Value]>([
    ['wrong-total', ({ a, b }) => ({ a: a - 1, b })],
    ['negative-balance', ({ a, b }) => ({ a: -1, b: a + b + 1 })],
  ])('finds a planted anomaly: %s', (kind, corrupt) => {
    const history = makeHistory(...lawful(corrupt));
    const { anomalies } = check(history);
    expect(anomalies.map((anomaly) => anomaly.kind)).toEqual([kind]);
    expect(anomalies[0]?.operations.at(-1)).toBe(history.operations[count / 2]?.index);
  });
});
