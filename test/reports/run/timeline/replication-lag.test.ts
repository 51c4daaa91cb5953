import fc from 'fast-check';
import { expect, it } from 'vitest';
import type { ReplicaMetric } from '../../../../reports/logs/replica-metrics.js';
import { lagOfPositions, replicationLag } from '../../../../reports/run/timeline/replication-lag.js';
import type { GroundTruthEvent } from '../../../../src/history/ground-truth.js';

it('replicationLag measures the time from the first replica that received a write to each other one', () => {
  const reveal = (at: number, node: string, version: number, life = 1): GroundTruthEvent => ({
    at,
    node,
    life,
    key: 'x',
    version: [version],
    value: version,
    holds: version,
  });
  const groundTruth = [
    reveal(10, 'n1', 1),
    reveal(15, 'n2', 1),
    reveal(30, 'n2', 2),
    reveal(40, 'n1', 1, 2),
    reveal(70, 'n3', 1),
    reveal(75, 'stranger', 1),
    reveal(80, 'n1', 2),
  ];
  const names = ['n1', 'n2', 'n3'];
  const lag = replicationLag(groundTruth, (name) => (names.includes(name) ? names.indexOf(name) : undefined));
  expect(lag).toEqual({ at: [15, 70, 80], ns: [5, 60, 50], of: [1, 2, 0], every: 1 });
});

const nodes = ['n1', 'n2', 'n3'];
const numberOf = (name: string): number | undefined =>
  nodes.includes(name) ? nodes.indexOf(name) : undefined;
const position = (at: number, node: string, value: number | null): ReplicaMetric => ({
  at,
  node,
  name: 'position',
  value,
});

it('lagOfPositions measures how much later than the first node others reach a position', () => {
  const metrics = [
    position(10, 'n1', 2),
    position(15, 'n2', 1),
    position(20, 'n2', null),
    position(25, 'stranger', 2),
    { ...position(30, 'n3', 2), name: 'leads' },
    position(40, 'n2', 2),
  ];
  expect(lagOfPositions(metrics, numberOf)).toEqual({ at: [15, 40], ns: [5, 30], of: [1, 1], every: 1 });
});

it('lagOfPositions ignores an entry that its only holder took back', () => {
  const metrics = [
    position(10, 'n1', 2),
    position(20, 'n1', 1),
    position(30, 'n2', 2),
    position(50, 'n1', 2),
  ];
  expect(lagOfPositions(metrics, numberOf)).toEqual({ at: [50], ns: [20], of: [0], every: 1 });
});

it('lagOfPositions agrees with a slow search for logs that only grow', () => {
  const step = fc.record({ gap: fc.nat(9), node: fc.constantFrom(...nodes), more: fc.nat(3) });
  fc.assert(
    fc.property(fc.array(step, { maxLength: 40 }), (steps) => {
      const reached = new Map<string, number>();
      let now = 0;
      const metrics = steps.map(({ gap, node, more }) => {
        const value = (reached.get(node) ?? 0) + more;
        reached.set(node, value);
        return { ...position((now += gap), node, value), value, more };
      });
      const expected = metrics.flatMap(({ at, node, value, more }) => {
        const first = metrics.find((metric) => metric.value >= value) as (typeof metrics)[number];
        return more > 0 && first.at < at ? [[at, at - first.at, nodes.indexOf(node)]] : [];
      });
      const { at, ns, of } = lagOfPositions(metrics, numberOf);
      expect(at.map((_, place) => [at[place], ns[place], of[place]])).toEqual(expected);
    }),
  );
});
