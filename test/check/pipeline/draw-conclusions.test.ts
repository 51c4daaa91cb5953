import { describe, expect, it } from 'vitest';
import type { Anomaly } from '../../../src/api/anomaly.js';
import { type CheckResult, type Guarantee } from '../../../src/api/checker.js';
import { inferResults } from '../../../src/check/pipeline/hierarchy.js';

const result = (guarantee: Guarantee, holds: CheckResult['holds'], checked = 20): CheckResult => ({
  guarantee,
  holds,
  anomalies: [],
  anomalyCount: 0,
  evidence: { checked, what: 'chances' },
  ...(holds === 'unknown' && { why: 'It reached its bound.' }),
});

const anomaly: Anomaly = {
  kind: 'causality-violation',
  guarantee: 'causal-consistency',
  operations: [1, 2],
  relations: [],
  facts: {},
};

describe('a guarantee that follows from others', () => {
  it('holds if a stronger one does', () => {
    const [, causal] = inferResults([result('linearizability', true), result('causal-memory', 'unknown')], {
      minEvidence: 10,
    });
    expect(causal).toMatchObject({ holds: true, impliedBy: 'linearizability' });
    expect(causal).not.toHaveProperty('why');
  });

  it.each([0, 9])(
    'needs no more than %i chances of its own, and names the guarantee on which it is based',
    (checked) => {
      const [, safe] = inferResults(
        [result('regular-register', true, 50), result('safe-register', 'unknown', checked)],
        { minEvidence: 10 },
      );
      expect(safe).toMatchObject({
        holds: true,
        impliedBy: 'regular-register',
        evidence: { checked: 50 },
      });
    },
  );

  it('does not hold if the stronger one had too few chances itself, or is violated', () => {
    for (const holds of ['unknown', false] as const) {
      const results = [result('regular-register', holds, 9), result('safe-register', 'unknown', 0)];
      expect(inferResults(results, { minEvidence: 10 })[1]).toEqual(results[1]);
    }
  });

  it('does not hold by conclusion alone if only its own chances count', () => {
    const few = [result('linearizability', true), result('causal-memory', 'unknown', 9)];
    expect(inferResults(few, { minEvidence: 10, directEvidenceOnly: true })).toEqual(few);
    const none = [result('linearizability', true), result('causal-memory', 'unknown', 0)];
    expect(inferResults(none, { minEvidence: 0, directEvidenceOnly: true })).toEqual(none);
  });

  it('stays undecided if it was not checked, because the history has another subject', () => {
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
