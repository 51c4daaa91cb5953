import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import type { ReplicaMetric } from '../../../reports/logs/replica-metrics.js';
import { rivalLeaders } from '../../../reports/logs/rival-leaders.js';
import type { FaultWindow } from '../../../src/history/operation.js';
import { makeHistory, r, w } from '../../check/make-history.js';

const leads = (at: number, node: string, value: number | null): ReplicaMetric => ({
  at,
  node,
  name: 'leads',
  value,
});
const kill = (from: number, node: string): FaultWindow => ({
  id: `kill-${from}`,
  kind: 'kill',
  value: { nodes: [node] },
  from,
  to: Infinity,
});
const { operations } = makeHistory(w(1, 'x', 1, 101, 150), r(2, 'x', 1, 301, 310));
const moment = (ns: number): string => `${ns} ns`;
const rivals = (metrics: readonly ReplicaMetric[], faults: readonly FaultWindow[] = []) =>
  rivalLeaders(operations, metrics, faults, moment);

describe('rivalLeaders', () => {
  it('names nodes that believed to lead at the same time, since when and for how long', () => {
    expect(rivals([leads(10, 'n1', 1), leads(120, 'n2', 2), leads(220, 'n1', null)])).toBe(
      'From 120 ns on 2 nodes believed to lead at once: n1 (term 1) and n2 (term 2), for 100 ns.',
    );
    expect(rivals([leads(10, 'n1', 1), leads(120, 'n2', 2)])).toBe(
      'From 120 ns on 2 nodes believed to lead at once: n1 (term 1) and n2 (term 2).',
    );
  });

  it('returns undefined for successive leaders, other times, and leaders that are down', () => {
    expect(rivals([leads(10, 'n1', 1), leads(110, 'n1', null), leads(120, 'n2', 2)])).toBeUndefined();
    expect(rivals([leads(10, 'n1', 1), leads(20, 'n2', 2), leads(90, 'n1', null)])).toBeUndefined();
    expect(rivals([leads(10, 'n1', 1), leads(400, 'n2', 2)])).toBeUndefined();
    expect(rivals([leads(10, 'n1', 1), leads(120, 'n2', 2)], [kill(110, 'n1')])).toBeUndefined();
  });

  it('returns a sentence exactly when two nodes lead at the same time', () => {
    // Changes have even times, and the period has odd ends, so nothing happens exactly at an end.
    const turn = fc.record({
      at: fc.nat(200).map((half) => half * 2),
      node: fc.constantFrom('n1', 'n2', 'n3'),
      value: fc.option(fc.nat(9)),
      dies: fc.boolean(),
    });
    fc.assert(
      fc.property(fc.uniqueArray(turn, { selector: ({ at }) => at, maxLength: 10 }), (drawn) => {
        const turns = drawn.sort((a, b) => a.at - b.at);
        const metrics = turns
          .filter(({ dies }) => !dies)
          .map(({ at, node, value }) => leads(at, node, value));
        const faults = turns.filter(({ dies }) => dies).map(({ at, node }) => kill(at, node));
        const isLeading = (node: string, ns: number): boolean => {
          const last = turns.findLast((turn) => turn.node === node && turn.at < ns);
          return last !== undefined && !last.dies && last.value !== null;
        };
        let everTwo = false;
        for (let ns = 101; ns <= 301; ns += 2)
          everTwo ||= ['n1', 'n2', 'n3'].filter((node) => isLeading(node, ns)).length > 1;
        expect(rivals(metrics, faults) !== undefined).toBe(everTwo);
      }),
    );
  });
});
