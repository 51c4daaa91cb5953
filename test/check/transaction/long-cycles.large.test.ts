import { expect, test } from 'vitest';
import { longCycleHistory, longCycles } from '../../../bench/histories/long-cycle-history.js';
import { checkHistory } from '../../../src/check/pipeline/pipeline.js';
import { checkerOf } from '../../../src/check/pipeline/registry.js';

const LENGTH = 1_000;

// Minimizing these cycles one transaction at a time took minutes, far beyond the timeout of a test.
test.each(Object.keys(longCycles) as (keyof typeof longCycles)[])(
  'a long cycle of %s is found, and every level is decided',
  (shape) => {
    const { verdict } = checkHistory(longCycleHistory(shape, LENGTH));
    const holds = new Map(verdict.results.map((result) => [result.guarantee, result.holds]));
    expect(holds.get('serializability')).toBe(false);
    expect(holds.get('read-uncommitted')).toBe(shape !== 'ww on many lists');
    expect([...holds].filter(([, result]) => result === 'unknown')).toEqual([]);
  },
);

test.each([
  ['ww on one list', 3],
  ['rw on lists', LENGTH],
] as const)('the counterexample for a long cycle of %s has %i transactions', (shape, size) => {
  const { anomalies } = checkerOf('serializability').check(longCycleHistory(shape, LENGTH), {
    minEvidence: 1,
    maxAnomalies: 20,
  });
  expect(anomalies.map(({ operations }) => operations.length)).toEqual([size]);
});
