import { describe, expect, it, test } from 'vitest';
import type { Anomaly } from '../../../src/api/anomaly.js';
import type { CheckResult, Guarantee } from '../../../src/api/checker.js';
import {
  checkStronger,
  inferResults,
  weakerThan,
  withImplied,
} from '../../../src/check/pipeline/hierarchy.js';

const result = (guarantee: Guarantee, holds: CheckResult['holds'], checked = 20): CheckResult => ({
  guarantee,
  holds,
  anomalies: [],
  anomalyCount: 0,
  evidence: { checked, what: 'reads' },
  ...(holds === 'unknown' && { why: 'It reached its bound.' }),
});

const anomaly: Anomaly = {
  kind: 'causality-violation',
  guarantee: 'causal-consistency',
  operations: [1, 2],
  relations: [],
  facts: {},
};

describe('an undecided guarantee', () => {
  it('holds if a stronger one does', () => {
    const [, causal] = inferResults([result('linearizability', true), result('causal-memory', 'unknown')], {
      minEvidence: 10,
    });
    expect(causal).toMatchObject({ holds: true, impliedBy: 'linearizability' });
    expect(causal).not.toHaveProperty('why');
  });

  it.each([0, 9])('is inferred with only %i cases checked, and names the stronger guarantee', (checked) => {
    const [, safe] = inferResults(
      [result('regular-register', true, 50), result('safe-register', 'unknown', checked)],
      { minEvidence: 10 },
    );
    expect(safe).toMatchObject({
      holds: true,
      impliedBy: 'regular-register',
      evidence: { checked: 50 },
    });
  });

  it('does not hold if the stronger one lacks evidence or is violated', () => {
    for (const holds of ['unknown', false] as const) {
      const results = [result('regular-register', holds, 9), result('safe-register', 'unknown', 0)];
      expect(inferResults(results, { minEvidence: 10 })[1]).toEqual(results[1]);
    }
  });

  it('is not inferred to hold if direct evidence is required', () => {
    const few = [result('linearizability', true), result('causal-memory', 'unknown', 9)];
    expect(inferResults(few, { minEvidence: 10, directEvidenceOnly: true })).toEqual(few);
    const none = [result('linearizability', true), result('causal-memory', 'unknown', 0)];
    expect(inferResults(none, { minEvidence: 0, directEvidenceOnly: true })).toEqual(none);
  });

  it('stays undecided if it does not apply to the data type', () => {
    const unseen = {
      ...result('regular-register', 'unknown', 0),
      reason: { kind: 'unsupported' } as const,
    };
    const results = [result('linearizability', true), unseen];
    expect(inferResults(results, { minEvidence: 1 })).toEqual(results);
  });

  it('is violated if a weaker one is, by the same anomalies', () => {
    const broken = { ...result('causal-consistency', false), anomalies: [anomaly], anomalyCount: 3 };
    const [, sequential] = inferResults([broken, result('sequential-consistency', 'unknown', 0)], {
      minEvidence: 10,
    });
    expect(sequential).toMatchObject({
      holds: false,
      impliedBy: 'causal-consistency',
      anomalies: [anomaly],
      anomalyCount: 3,
    });
  });

  it('keeps its own result, and stays undecided if nothing implies it', () => {
    const results = [
      result('linearizability', 'unknown'),
      result('sequential-consistency', true),
      result('durability', false),
      result('consistent-prefix', 'unknown'),
    ];
    expect(inferResults(results, { minEvidence: 10 })).toEqual(results);
  });
});

const resultFor = (guarantee: Guarantee, holds: CheckResult['holds']): CheckResult => ({
  guarantee,
  holds,
  anomalies: [],
  anomalyCount: 0,
  evidence: { checked: 20, what: 'reads' },
});

/** Returns the guarantees that are checked to decide an undecided one, given the results of stronger ones. */
function lookedAt(
  open: Guarantee,
  outcomes: Partial<Record<Guarantee, CheckResult['holds']>>,
  known: readonly CheckResult[] = [],
): readonly Guarantee[] {
  const check = (name: Guarantee): CheckResult => resultFor(name, outcomes[name] ?? 'unknown');
  return checkStronger([open], known, check).map(({ guarantee }) => guarantee);
}

describe('stronger guarantees', () => {
  it('are checked from the weakest up, until one holds', () => {
    expect(lookedAt('safe-register', { 'regular-register': true })).toEqual(['regular-register']);
    expect(lookedAt('safe-register', { linearizability: true })).toEqual([
      'regular-register',
      'linearizability',
    ]);
  });

  it('are not checked above a violated one, or if their results are known', () => {
    expect(lookedAt('safe-register', { 'regular-register': false })).toEqual(['regular-register']);
    expect(lookedAt('safe-register', {}, [resultFor('regular-register', false)])).toEqual([]);
    expect(lookedAt('monotonic-reads', {}, [resultFor('linearizability', 'unknown')])).toEqual([]);
  });

  it('do not exist for most guarantees', () => {
    expect(lookedAt('durability', {})).toEqual([]);
  });
});

test('a claim of linearizability includes all implied guarantees, with the reason', () => {
  const claims = withImplied([
    { guarantee: 'linearizability', because: 'quorums overlap' },
    { guarantee: 'write-quorum', because: 'it waits', copies: 3 },
  ]);
  expect(claims.map(({ guarantee }) => guarantee).sort()).toEqual(
    ['linearizability', 'write-quorum', ...weakerThan('linearizability')].sort(),
  );
  expect(claims).toContainEqual({
    guarantee: 'pram',
    because: 'it follows from linearizability: quorums overlap',
  });
});

test('a claim keeps its reason, and implies no stronger guarantee', () => {
  const claims = [{ guarantee: 'read-your-writes', because: 'clients stay with their node' }] as const;
  expect(withImplied(claims)).toEqual(claims);
});
