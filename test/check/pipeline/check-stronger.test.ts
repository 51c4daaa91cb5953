import { describe, expect, it } from 'vitest';
import type { CheckResult, Guarantee } from '../../../src/api/checker.js';
import { checkStronger } from '../../../src/check/pipeline/hierarchy.js';

const result = (guarantee: Guarantee, holds: CheckResult['holds']): CheckResult => ({
  guarantee,
  holds,
  anomalies: [],
  anomalyCount: 0,
  evidence: { checked: 20, what: 'chances' },
});

/** Returns the guarantees that are checked for an open one, given the results of stronger ones. */
function lookedAt(
  open: Guarantee,
  outcomes: Partial<Record<Guarantee, CheckResult['holds']>>,
  known: readonly CheckResult[] = [],
): readonly Guarantee[] {
  const check = (name: Guarantee): CheckResult => result(name, outcomes[name] ?? 'unknown');
  return checkStronger([open], known, check).map(({ guarantee }) => guarantee);
}

describe('stronger guarantees', () => {
  it('are checked from the weakest up, until one was kept', () => {
    expect(lookedAt('safe-register', { 'regular-register': true })).toEqual(['regular-register']);
    expect(lookedAt('safe-register', { linearizability: true })).toEqual([
      'regular-register',
      'linearizability',
    ]);
  });

  it('are not checked above a violated one, or if their results are known', () => {
    expect(lookedAt('safe-register', { 'regular-register': false })).toEqual(['regular-register']);
    expect(lookedAt('safe-register', {}, [result('regular-register', false)])).toEqual([]);
    expect(lookedAt('monotonic-reads', {}, [result('linearizability', 'unknown')])).toEqual([]);
  });

  it('do not exist for most guarantees', () => {
    expect(lookedAt('durability', {})).toEqual([]);
  });
});
