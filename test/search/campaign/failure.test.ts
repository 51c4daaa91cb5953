import { describe, expect, it } from 'vitest';
import { checkClaims } from '../../../src/check/pipeline/pipeline.js';
import { failuresOf } from '../../../src/search/campaign/failure.js';
import { makeHistory, r, w } from '../../check/make-history.js';

const because = 'the test says so';

describe('failuresOf', () => {
  const history = makeHistory(w(1, 'x', 1, 0, 5), r(2, 'x', null, 10, 15), r(3, 'x', 7, 20, 25));
  const options = {
    guarantees: ['regular-register', 'integrity', 'linearizability'],
    minEvidence: 1,
  } as const;

  it('lists each kind of anomaly that violated a claim once', () => {
    const claims = (['regular-register', 'linearizability', 'integrity'] as const).map((guarantee) => ({
      guarantee,
      because,
    }));
    const verdict = checkClaims(history, { ...options, claims, maxAnomalies: 5 });
    expect(failuresOf(verdict, history)).toEqual([
      {
        guarantee: 'integrity',
        kind: 'thin-air-read',
        shape: '1 read by 1',
        alsoViolates: ['regular-register'],
      },
      { guarantee: 'regular-register', kind: 'stale-read', shape: '1 write, 1 read by 2' },
    ]);
  });

  it('is empty if nothing was claimed', () => {
    const verdict = checkClaims(history, { ...options, claims: [], maxAnomalies: 5 });
    expect(failuresOf(verdict, history)).toEqual([]);
  });
});
