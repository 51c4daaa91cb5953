import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { leaderTurns, replicaSteps, truthByKey } from '../../../reports/diagram/scene.js';
import type { ReplicaMetric } from '../../../reports/model/logs.js';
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

const leads = (at: number, node: string, value: number | null): ReplicaMetric => ({
  at,
  node,
  name: 'leads',
  value,
});
const { operations } = makeHistory(w(1, 'x', 1, 100, 200), r(2, 'x', 1, 300, 310));

describe('leaderTurns', () => {
  it('returns who led when the operations began, and each change until the last of them', () => {
    const metrics = [leads(50, 'n1', 1), leads(150, 'n1', null), leads(250, 'n2', 2), leads(400, 'n2', null)];
    expect(leaderTurns(operations, [], metrics)).toEqual([
      { node: 'n1', at: 100, text: 'leads, term 1' },
      { node: 'n1', at: 150, text: 'leads no more' },
      { node: 'n2', at: 250, text: 'leads, term 2' },
    ]);
  });

  it('includes changes until the last step of a replica', () => {
    const metrics = [leads(50, 'n1', 1), leads(400, 'n1', null), leads(401, 'n2', 2)];
    expect(leaderTurns(operations, [{ at: 400 }], metrics).map(({ at }) => at)).toEqual([100, 400]);
  });

  it('is empty without changes, and ignores nodes that cease to lead without having led', () => {
    expect(leaderTurns(operations, [], [leads(50, 'n1', 1)])).toEqual([]);
    expect(leaderTurns(operations, [], [leads(150, 'n1', null)])).toEqual([]);
    expect(leaderTurns(operations, [], [{ ...leads(150, 'n1', 1), name: 'position' }])).toEqual([]);
  });

  it('returns all changes, or none where there are too many', () => {
    const turn = fc.record({
      at: fc.nat(350),
      node: fc.constantFrom('n1', 'n2'),
      value: fc.option(fc.nat(9)),
    });
    fc.assert(
      fc.property(fc.array(turn, { maxLength: 14 }), (drawn) => {
        const metrics = drawn
          .map(({ at, node, value }) => leads(at, node, value))
          .sort((a, b) => a.at - b.at);
        const led = (place: number): boolean =>
          typeof metrics.slice(0, place).findLast(({ node }) => node === metrics[place]?.node)?.value ===
          'number';
        const turns = metrics.filter(
          ({ at, value }, place) => at >= 100 && at <= 300 && (value !== null || led(place)),
        );
        const shown = leaderTurns(operations, [], metrics);
        if (turns.length === 0 || turns.length > 8) expect(shown).toEqual([]);
        else
          expect(shown.slice(-turns.length).map(({ at, node }) => ({ at, node }))).toEqual(
            turns.map(({ at, node }) => ({ at, node })),
          );
      }),
    );
  });
});
