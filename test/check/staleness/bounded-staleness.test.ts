import fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { explainAnomaly } from '../../../reports/model/anomalies.js';
import type { CheckResult, ParameterValues } from '../../../src/api/checker.js';
import { isOlder, registersOf } from '../../../src/check/register/registers.js';
import { boundedStaleness } from '../../../src/check/staleness/bounded-staleness.js';
import type { History } from '../../../src/history/operation.js';
import { arbitraryHistory } from '../arbitrary-history.js';
import { type Draft, makeHistory, r, restrict, w } from '../make-history.js';

const MS = 1e6;

type Bounds = Pick<ParameterValues, 'maxStaleMs' | 'maxStaleVersions'>;

const inMs = (drafts: readonly Draft[]): Draft[] =>
  drafts.map((draft) => ({
    ...draft,
    invoked: draft.invoked * MS,
    ...(draft.ended !== undefined && { ended: draft.ended * MS }),
  }));

const twoBehind = makeHistory(
  ...inMs([
    w(1, 'x', 1, 0, 5),
    w(1, 'x', 2, 10, 15),
    w(1, 'x', 3, 20, 25),
    r(2, 'x', 1, 30, 35),
    r(2, 'x', 3, 40, 45),
  ]),
);

function check(history: typeof twoBehind, bounds: Bounds): CheckResult {
  return boundedStaleness.check(history, { minEvidence: 1, maxAnomalies: 100, ...bounds });
}

describe('bounded-staleness', () => {
  test('is unknown without a bound', () => {
    const { holds, why } = check(twoBehind, {});
    expect({ holds, why }).toEqual({
      holds: 'unknown',
      why: 'No staleness bound was given. Use --max-stale or --max-stale-versions.',
    });
  });

  test('accepts staleness within its bounds', () => {
    expect(check(twoBehind, { maxStaleMs: 15, maxStaleVersions: 2 }).holds).toBe(true);
  });

  test('rejects a read that exceeds the time bound', () => {
    const { holds, anomalies, evidence } = check(twoBehind, { maxStaleMs: 14 });
    expect(holds).toBe(false);
    expect(evidence.checked).toBe(2);
    expect(anomalies).toMatchObject([
      {
        kind: 'too-stale-read',
        key: 'x',
        operations: [0, 2, 6],
        facts: { returned: 1, staleForMs: 15, missed: 2, maxStaleMs: 14 },
      },
    ]);
    expect(
      explainAnomaly(anomalies[0] as never, twoBehind)
        .sentence.map(({ text }) => text)
        .join(''),
    ).toBe(
      "At 30.000 ms, client 2 read x and got x=1, but client 1's write x=2 had been acknowledged at 15.000 ms, 15 ms earlier. That exceeds the bound of 14 ms.",
    );
  });

  test('rejects a read that exceeds the version bound', () => {
    const { anomalies } = check(twoBehind, { maxStaleVersions: 1 });
    expect(anomalies).toMatchObject([
      { operations: [0, 2, 4, 6], facts: { missed: 2, maxStaleVersions: 1 } },
    ]);
    expect(
      explainAnomaly(anomalies[0] as never, twoBehind)
        .sentence.map(({ text }) => text)
        .join(''),
    ).toContain('The read missed 2 newer acknowledged writes, and the bound is 1.');
  });

  test('counts all anomalies, and returns the requested number', () => {
    const reads = Array.from({ length: 9 }, (_, index) => r(2, 'x', null, 20 + 10 * index, 25 + 10 * index));
    const history = makeHistory(...inMs([w(1, 'x', 1, 0, 5), ...reads]));
    const settings = { minEvidence: 1, maxAnomalies: 2, maxStaleMs: 20 };
    const result = boundedStaleness.check(history, settings);
    expect([result.anomalyCount, result.anomalies.length]).toEqual([8, 2]);
  });

  const histories = arbitraryHistory({
    keys: ['x', 'y'],
    processes: 3,
    maxOperations: 12,
    kinds: ['write', 'read', 'multi-read'],
    outcomes: ['ok', 'ok', 'ok', 'info', 'fail'],
  }).map((drafts) => makeHistory(...inMs(drafts)));
  const bounds = fc.record(
    { maxStaleMs: fc.nat({ max: 12 }), maxStaleVersions: fc.nat({ max: 2 }) },
    { requiredKeys: [] },
  );

  test('agrees with the definition', () => {
    let rejected = 0;
    fc.assert(
      fc.property(histories, bounds, (history, bound) => {
        const { maxStaleMs = Infinity, maxStaleVersions = Infinity } = bound;
        const bad = registersOf(history).reads.filter(({ operation, register, version }) => {
          if (!version) return true;
          const missed = register.versions.filter(
            (newer) => newer.acknowledged < operation.index && isOlder(version, newer),
          );
          const isLate = missed.some(
            ({ write }) => operation.invokedAt - (write?.completedAt ?? Infinity) > maxStaleMs * MS,
          );
          return isLate || missed.length > maxStaleVersions;
        });
        if (bad.length > 0) rejected++;
        expect(check(history, bound).anomalyCount).toBe(bad.length);
      }),
      { numRuns: 2000 },
    );
    expect(rejected).toBeGreaterThan(200);
  });

  test('has witnesses that need each operation', () => {
    fc.assert(
      fc.property(histories, bounds, (history, bound) => {
        // Leaving out a write turns its reads into anomalies of another kind.
        const staleIn = (part: History) =>
          check(part, bound).anomalies.filter(({ kind }) => kind === 'too-stale-read');
        for (const { operations } of staleIn(history)) {
          expect(staleIn(restrict(history, operations))).not.toEqual([]);
          for (const spared of operations) {
            const rest = restrict(
              history,
              operations.filter((index) => index !== spared),
            );
            expect(staleIn(rest)).toEqual([]);
          }
        }
      }),
      { numRuns: 1000 },
    );
  });
});
