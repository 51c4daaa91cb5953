import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { describeFault, describeFaultsDuring } from '../../../reports/model/faults.js';
import type { FaultWindow } from '../../../src/history/operation.js';
import { partition } from '../../../src/nemesis/partition.js';
import { faults } from '../../../src/nemesis/registry.js';
import { makeHistory, r, w } from '../../check/make-history.js';

const both = (a: string[], b: string[]) =>
  a.flatMap((x) =>
    b.flatMap((y) => [
      [x, y],
      [y, x],
    ]),
  );

describe('describeFault', () => {
  it.each([
    ['partition', { shape: 'halves', links: both(['n1', 'n2'], ['n3']) }, 'partition (halves): n1 n2 | n3'],
    ['partition', { links: [['n1', 'n2']] }, 'partition: n1 cannot reach n2 (one way)'],
    [
      'partition',
      {
        shape: 'majorities-ring',
        links: [
          ['n1', 'n3'],
          ['n2', 'n4'],
          ['n3', 'n1'],
        ],
      },
      'partition (majorities-ring): n1↛n3 n2↛n4 n3↛n1',
    ],
    ['partition', { shape: 'halves', links: [] }, 'partition (halves): no links'],
    ['partition', { links: 'all' }, 'partition links="all"'],
    ['clock', { shape: 'jump', nodes: ['n1'], offsetMs: 500 }, 'clock of n1 jumps to 500 ms ahead'],
    ['clock', { shape: 'drift', nodes: ['n1', 'n2'], driftPpm: -120_000 }, 'clock of n1, n2 runs 12% slow'],
    [
      'clock',
      { shape: 'strobe', nodes: ['n1'], offsetMs: -3_600_000, periodMs: 400 },
      'clock of n1 is 1 h behind on and off, every 400 ms',
    ],
    ['clog', { links: both(['n1'], ['n2']), release: 'spread' }, 'clog (released gradually): n1↔n2'],
    ['slow-link', { links: [['n1', 'n2']], factor: 40 }, '40× latency: n1→n2'],
    ['loss', { links: [['n1', 'n2']], share: 0.35 }, '35% loss: n1→n2'],
    ['slow-disk', { nodes: ['n2'], syncMs: 200 }, 'fsync delayed by 200 ms on n2'],
    ['kill', { nodes: ['n2'], unsynced: 'torn' }, 'kill n2 (unsynced data torn)'],
    ['power-loss', { nodes: ['n1'] }, 'power loss on n1'],
    [
      'power-loss',
      { nodes: ['n1'], unsynced: 'torn', crashPoint: { call: 'fsync', nth: 3 } },
      'power loss on n1 during its 3rd fsync (unsynced writes torn)',
    ],
    [
      'power-loss',
      { nodes: ['n1', 'n2'], crashPoint: { call: 'write', nth: 13 } },
      'power loss on n1, n2 during the 13th write of one of them',
    ],
    ['pause', { nodes: ['n1', 'n3'] }, 'pause n1, n3'],
    [
      'flood',
      { id: 'flood-1', kind: 'flood', rate: 12, of: { node: 'n1' } },
      'flood rate=12 of={node: "n1"}',
    ],
    [
      'partition',
      { nemesisAction: 'start-partition', shape: 'one', links: both(['n1'], ['n2']) },
      'partition (start-partition one): n1 | n2',
    ],
    ['partition', { nemesisAction: 'partition', details: 'Cut off n1' }, 'partition: Cut off n1'],
    ['kill', { nemesisAction: 'kill', shape: 'minority', nodes: ['n1'] }, 'kill n1 (minority)'],
    ['kill', { nemesisAction: 'kill-pd', nodes: ['n1'] }, 'kill n1 (kill-pd)'],
    ['pause', { nemesisAction: 'pause', shape: 'all' }, 'pause (all)'],
    [
      'clock',
      { nemesisAction: 'bump-clock', nodes: ['n1', 'n2'], offsetsMs: { n1: 500, n2: -2000 } },
      'clocks jump: n1 500 ms ahead, n2 2 s behind (bump-clock)',
    ],
    [
      'packet',
      { nemesisAction: 'start-packet', details: ['shaped', 3] },
      'packet (start-packet): ["shaped", 3]',
    ],
    ['constructor', {}, 'constructor'],
    ['odd', null, 'odd'],
  ])('%s %j', (kind, value, words) => {
    expect(describeFault(kind, value as never)).toBe(words);
  });

  it('describes every kind of fault', () => {
    const nodes = ['n1', 'n2', 'n3', 'n4', 'n5'];
    for (const fault of faults) {
      fc.assert(
        fc.property(fault.draw(nodes), (fields) => {
          const words = describeFault(fault.kind, fields as never);
          expect(words).not.toContain('=');
          expect(words.length).toBeLessThan(160);
        }),
      );
    }
  });

  it('names exactly the separated nodes of a partition with two sides', () => {
    fc.assert(
      fc.property(partition.draw(['n1', 'n2', 'n3', 'n4', 'n5']), ({ shape, links }) => {
        fc.pre(shape !== 'majorities-ring' && shape !== 'partial');
        const words = describeFault('partition', { shape, links });
        const named = new Set(words.slice(words.indexOf(':')).match(/\bn\d\b|\bclients\b/g));
        expect(named).toEqual(new Set(links.flat()));
        expect(words).toMatch(shape.endsWith('one-way') ? /cannot reach .* \(one way\)$/ : / \| /);
      }),
    );
  });
});

const pause = (node: string, from: number, to: number): FaultWindow => ({
  id: `${node}-${from}`,
  kind: 'pause',
  value: { nodes: [node] },
  from,
  to,
});

describe('describeFaultsDuring', () => {
  const { operations, ...rest } = makeHistory(w(1, 'x', 1, 100, 110), r(2, 'x', null, 200, 210));
  const during = (...faults: FaultWindow[]): string | undefined =>
    describeFaultsDuring(operations, { ...rest, operations, faults });

  it('names the faults that were active between the first invocation and the last completion', () => {
    expect(during(pause('n1', 0, 99), pause('n2', 150, 160), pause('n3', 211, 300))).toBe(
      'Active faults: pause n2 (150–160 ns).',
    );
  });

  it('includes faults that began before and never ended', () => {
    expect(during(pause('n1', 0, Infinity))).toBe('Active faults: pause n1 (0–? ns).');
  });

  it('returns undefined where there were none', () => {
    expect(during(pause('n1', 0, 99))).toBeUndefined();
  });

  it('names a few of many faults, and counts the others', () => {
    expect(during(...[1, 2, 3, 4, 5, 6].map((number) => pause(`n${number}`, 100, 200)))).toBe(
      'Active faults: pause n1 (100–200 ns); pause n2 (100–200 ns); pause n3 (100–200 ns); pause n4 (100–200 ns) and 2 more.',
    );
  });
});
