import { describe, expect, it } from 'vitest';
import { replicaSteps, truthByKey } from '../../../reports/picture/replica-steps.js';
import type { GroundTruthEvent } from '../../../src/history/ground-truth.js';
import { makeHistory, r, w } from '../../check/make-history.js';

const shows = (node: string, at: number, holds: number): GroundTruthEvent => ({
  at,
  node,
  life: 1,
  key: 'x',
  version: [at],
  value: holds,
  holds,
});

describe('replicaSteps', () => {
  const { operations } = makeHistory(w(1, 'x', 9, 100, 200), w(1, 'x', 17, 300, 400), r(2, 'x', 9, 800, 900));
  const [first, second] = operations.map(({ index }) => index);

  it('returns the times at which a replica received a write and lost it again', () => {
    const groundTruth = truthByKey([
      shows('n1', 50, 3),
      shows('n1', 150, 9),
      shows('n2', 160, 9),
      shows('n1', 350, 17),
      shows('n1', 360, 17),
      shows('n1', 700, 9),
      shows('n1', 5000, 17),
    ]);
    expect(replicaSteps(operations, groundTruth)).toEqual([
      { node: 'n1', at: 150, text: 'x=9', write: first, back: false },
      { node: 'n1', at: 350, text: 'x=17', write: second, back: false },
      { node: 'n1', at: 700, text: 'x=9', write: first, back: true },
      { node: 'n2', at: 160, text: 'x=9', write: first, back: false },
    ]);
  });

  it('leaves out unrelated values, but includes those that replaced related ones', () => {
    const groundTruth = truthByKey([
      shows('n1', 110, 1),
      shows('n1', 120, 2),
      shows('n1', 350, 17),
      shows('n1', 500, 18),
      shows('n1', 600, 19),
    ]);
    expect(replicaSteps(operations, groundTruth).map(({ text }) => text)).toEqual(['x=17', 'x=18']);
  });

  it('returns nothing where replicas revealed nothing', () => {
    expect(replicaSteps(operations, truthByKey(undefined))).toEqual([]);
  });
});
