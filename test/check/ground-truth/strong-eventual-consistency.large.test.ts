import { describe, expect, test } from 'vitest';
import { strongEventualConsistency } from '../../../src/check/ground-truth/strong-eventual-consistency.js';
import type { GroundTruthEvent } from '../../../src/history/ground-truth.js';
import { defaultSettings } from '../../../src/run/settings.js';
import { checkedSeeds } from '../../run/checked-seeds.js';
import { makeHistory, w } from '../make-history.js';

const history = makeHistory(w(1, 'x', 1, 0, 5), w(2, 'x', 2, 1, 6));
let time = 0;
const got = (node: string, value: number, holds: number, life = 1): GroundTruthEvent => ({
  at: time++,
  node,
  life,
  key: 'x',
  version: [value],
  value,
  holds,
});
const check = (...groundTruth: GroundTruthEvent[]) =>
  strongEventualConsistency.check(history, { minEvidence: 1, maxAnomalies: 20, groundTruth });

describe('strong eventual consistency', () => {
  test('holds if the order of arrival does not matter', () => {
    const result = check(got('n1', 1, 1), got('n1', 2, 2), got('n2', 2, 2), got('n2', 1, 2), got('n2', 1, 2));
    expect(result).toMatchObject({ holds: true, evidence: { checked: 2 } });
  });

  test('is violated if the last write to arrive wins', () => {
    const { holds, anomalies } = check(got('n1', 1, 1), got('n1', 2, 2), got('n2', 2, 2), got('n2', 1, 1));
    expect(holds).toBe(false);
    expect(anomalies).toMatchObject([
      {
        kind: 'unequal-replicas',
        operations: [1, 0],
        facts: { node: 'n1', here: 2, otherNode: 'n2', there: 1, received: 2 },
      },
    ]);
  });

  test('ignores replicas that have received different writes', () => {
    expect(check(got('n1', 1, 1), got('n2', 2, 2)).holds).toBe('unknown');
  });

  test('counts only recovered writes as received after a restart', () => {
    const first = [got('n1', 1, 1), got('n1', 2, 2)];
    expect(check(...first, got('n2', 1, 1), got('n2', 2, 2), got('n2', 1, 1, 2)).holds).toBe(true);
  });

  test('cannot be checked without ground truth', () => {
    expect(strongEventualConsistency.check(history, { minEvidence: 1, maxAnomalies: 1 }).why).toBe(
      'The writes that replicas receive are known only in a simulation.',
    );
  });
});

describe('in the leaderless store', () => {
  const run = async (bugs: readonly string[], seeds: number) => {
    const settings = {
      ...defaultSettings,
      faults: ['partition', 'kill'],
      seed: 'sec',
      timeLimitMs: 3_000,
      bugs,
    };
    const found = [];
    for await (const { verdict } of checkedSeeds({ ...settings, rate: 400 }, seeds)) {
      found.push(verdict.results.find(({ guarantee }) => guarantee === 'strong-eventual-consistency')?.holds);
    }
    return found;
  };

  test('holds', async () => {
    expect(await run([], 5)).toEqual([true, true, true, true, true]);
  });

  test.each(['no-tie-break', 'overwrite-newer'])('is violated with the bug %s', async (bug) => {
    expect(await run([bug], 5)).toContain(false);
  });
});
