import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import type { AnomalyKind } from '../../../src/api/anomaly.js';
import type { Guarantee } from '../../../src/api/checker.js';
import { selfContained } from '../../../src/check/causal/counterexample.js';
import { checkerOf } from '../../../src/check/pipeline/registry.js';
import type { History } from '../../../src/history/operation.js';
import { arbitraryHistory, type Shape } from '../arbitrary-history.js';
import { makeHistory, restrict } from '../make-history.js';
import { isNightly } from '../../nightly.js';

const shape: Shape = {
  keys: ['x', 'y'],
  processes: 3,
  maxOperations: 14,
  kinds: ['write', 'write', 'read', 'read', 'multi-read', 'multi-read', 'final read'],
  outcomes: ['ok', 'ok', 'ok', 'ok', 'info', 'fail'],
};

/** Guarantees whose counterexamples are minimal: every operation is necessary. */
const checked: readonly Guarantee[] = [
  'read-your-writes',
  'monotonic-reads',
  'consistent-prefix',
  'safe-register',
  'regular-register',
  'integrity',
  'pram',
  'causal-consistency',
  'causal-memory',
  'causal-convergence',
  'sequential-consistency',
  'monotonic-writes',
  'writes-follow-reads',
  'linearizability',
];

/** Kinds that involve several keys. Removing a write also requires removing its key from multi-key reads. */
const restsOnCausality: ReadonlySet<AnomalyKind> = new Set([
  'causality-violation',
  'disordered-memory',
  'divergent-order',
  'non-sequential',
  'non-monotonic-writes',
  'write-without-its-reads',
]);

function kinds(guarantee: Guarantee, history: History): AnomalyKind[] {
  const { anomalies } = checkerOf(guarantee).check(history, { minEvidence: 1, maxAnomalies: 100 });
  return anomalies.map(({ kind }) => kind);
}

describe.each(checked)('witnesses of %s', (guarantee) => {
  it('prove the anomaly in isolation, and are minimal', () => {
    let seen = 0;
    fc.assert(
      fc.property(arbitraryHistory(shape), (drafts) => {
        const history = makeHistory(...drafts);
        const { anomalies } = checkerOf(guarantee).check(history, { minEvidence: 1, maxAnomalies: 100 });
        for (const { kind, operations, key } of anomalies) {
          seen++;
          const among = (indexes: readonly number[]): AnomalyKind[] => {
            const chosen = restrict(history, indexes);
            // A multi-key read stays intact, although the writes to its other keys are not part of the witness.
            if (kind === 'prefix-violation' || kind === 'long-fork') {
              return kinds(guarantee, ofKey(chosen, key)).filter(
                (found) => found === 'prefix-violation' || found === 'long-fork',
              );
            }
            if (!restsOnCausality.has(kind)) return kinds(guarantee, ofKey(chosen, key));
            const operations = selfContained(chosen.operations);
            return kinds(guarantee, { ...chosen, operations }).filter((kind) => restsOnCausality.has(kind));
          };
          expect(among(operations)).toEqual([kind]);
          for (const left of operations) {
            const rest = operations.filter((index) => index !== left);
            expect(among(rest), `without ${left}`).not.toContain(kind);
          }
        }
      }),
      isNightly ? { numRuns: 3000 } : { numRuns: 800, seed: 1 },
    );
    expect(seen).toBeGreaterThan(20);
  });

  it('cite only existing operations, and relate only those', () => {
    fc.assert(
      fc.property(arbitraryHistory(shape), (drafts) => {
        const history = makeHistory(...drafts);
        const indexes = new Set(history.operations.map(({ index }) => index));
        const { anomalies } = checkerOf(guarantee).check(history, { minEvidence: 1, maxAnomalies: 100 });
        for (const { operations, relations } of anomalies) {
          expect(new Set(operations).size).toBe(operations.length);
          for (const index of operations) expect(indexes).toContain(index);
          for (const { from, to } of relations) {
            expect(operations).toContain(from);
            expect(operations).toContain(to);
          }
        }
      }),
      isNightly ? { numRuns: 500 } : { numRuns: 150, seed: 2 },
    );
  });
});

/**
 * Projects a history onto one key, including its multi-key reads. For a multi-key anomaly, returns the whole history.
 */
function ofKey(history: History, key: string | undefined): History {
  if (key === undefined) return history;
  return {
    ...history,
    operations: history.operations.map((operation) =>
      operation.f === 'multi-read'
        ? {
            ...operation,
            output: Object.fromEntries(
              Object.entries(operation.output as object).filter(([name]) => name === key),
            ),
          }
        : operation,
    ),
  };
}
