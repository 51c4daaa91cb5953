import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { changesByKey, leaderChanges, replicaSteps } from '../../../reports/diagram/scene.js';
import type { ReplicaMetric } from '../../../reports/model/metrics.js';
import type { GroundTruthEvent } from '../../../src/history/ground-truth.js';
import { makeHistory, r, w } from '../../check/make-history.js';

const applied = (node: string, time: number, holds: number): GroundTruthEvent => ({
  at: time,
  node,
  life: 1,
  key: 'x',
  version: [time],
  value: holds,
  holds,
});

describe('replicaSteps', () => {
  const { operations } = makeHistory(w(1, 'x', 9, 100, 200), w(1, 'x', 17, 300, 400), r(2, 'x', 9, 800, 900));
  const [first, second] = operations.map(({ index }) => index);

  it('returns the times at which a replica received a write and lost it again', () => {
    const groundTruth = changesByKey([
      applied('n1', 50, 3),
      applied('n1', 150, 9),
      applied('n2', 160, 9),
      applied('n1', 350, 17),
      applied('n1', 360, 17),
      applied('n1', 700, 9),
      applied('n1', 5000, 17),
    ]);
    expect(replicaSteps(operations, groundTruth)).toEqual([
      { node: 'n1', time: 150, text: 'x=9', write: first, reverts: false },
      { node: 'n1', time: 350, text: 'x=17', write: second, reverts: false },
      { node: 'n1', time: 700, text: 'x=9', write: first, reverts: true },
      { node: 'n2', time: 160, text: 'x=9', write: first, reverts: false },
    ]);
  });

  it('leaves out unrelated values, but includes those that replaced related ones', () => {
    const groundTruth = changesByKey([
      applied('n1', 110, 1),
      applied('n1', 120, 2),
      applied('n1', 350, 17),
      applied('n1', 500, 18),
      applied('n1', 600, 19),
    ]);
    expect(replicaSteps(operations, groundTruth).map(({ text }) => text)).toEqual(['x=17', 'x=18']);
  });

  it('returns nothing without ground truth', () => {
    expect(replicaSteps(operations, changesByKey(undefined))).toEqual([]);
  });
});

const leads = (time: number, node: string, value: number | null): ReplicaMetric => ({
  time,
  node,
  name: 'leads',
  value,
});
const { operations } = makeHistory(w(1, 'x', 1, 100, 200), r(2, 'x', 1, 300, 310));

describe('leaderChanges', () => {
  it('returns the leaders at the first invocation, and each change until the last of them', () => {
    const metrics = [leads(50, 'n1', 1), leads(150, 'n1', null), leads(250, 'n2', 2), leads(400, 'n2', null)];
    expect(leaderChanges(operations, [], metrics)).toEqual([
      { node: 'n1', time: 100, text: 'leader, term 1' },
      { node: 'n1', time: 150, text: 'steps down' },
      { node: 'n2', time: 250, text: 'leader, term 2' },
    ]);
  });

  it('includes changes until the last step of a replica', () => {
    const metrics = [leads(50, 'n1', 1), leads(400, 'n1', null), leads(401, 'n2', 2)];
    expect(leaderChanges(operations, [{ time: 400 }], metrics).map(({ time }) => time)).toEqual([100, 400]);
  });

  it('is empty without changes, and ignores nodes that step down without having been leader', () => {
    expect(leaderChanges(operations, [], [leads(50, 'n1', 1)])).toEqual([]);
    expect(leaderChanges(operations, [], [leads(150, 'n1', null)])).toEqual([]);
    expect(leaderChanges(operations, [], [{ ...leads(150, 'n1', 1), name: 'position' }])).toEqual([]);
  });

  it('returns all changes, or none where there are too many', () => {
    const turn = fc.record({
      time: fc.nat(350),
      node: fc.constantFrom('n1', 'n2'),
      value: fc.option(fc.nat(9)),
    });
    fc.assert(
      fc.property(fc.array(turn, { maxLength: 14 }), (drawn) => {
        const metrics = drawn
          .map(({ time, node, value }) => leads(time, node, value))
          .sort((a, b) => a.time - b.time);
        const led = (index: number): boolean =>
          typeof metrics.slice(0, index).findLast(({ node }) => node === metrics[index]?.node)?.value ===
          'number';
        const turns = metrics.filter(
          ({ time, value }, index) => time >= 100 && time <= 300 && (value !== null || led(index)),
        );
        const shown = leaderChanges(operations, [], metrics);
        if (turns.length === 0 || turns.length > 8) expect(shown).toEqual([]);
        else
          expect(shown.slice(-turns.length).map(({ time, node }) => ({ time, node }))).toEqual(
            turns.map(({ time, node }) => ({ time, node })),
          );
      }),
    );
  });
});
