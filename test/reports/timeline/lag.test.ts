import fc from 'fast-check';
import { describe, expect, it, test } from 'vitest';
import type { ReplicaMetric } from '../../../reports/model/metrics.js';
import {
  type Backlog,
  backlogByKey,
  backlogByPosition,
  lagByKey,
  lagByPosition,
  staleReads,
} from '../../../reports/timeline/lag.js';
import { compareVersions, type GroundTruthEvent } from '../../../src/history/ground-truth.js';
import type { Operation } from '../../../src/history/operation.js';
import { type Draft, makeHistory, r, w } from '../../check/make-history.js';

const nodes = ['n1', 'n2', 'n3'];
const applied = (time: number, node: string, key: string, version: number): GroundTruthEvent => ({
  ...{ at: time, node, key, version: [version], life: 1, value: version, holds: version },
});
const position = (time: number, node: string, value: number) => ({
  time: time,
  node,
  name: 'position',
  value,
});

/** Returns the last state of each node. */
const last = (all: readonly Backlog[]) =>
  Object.fromEntries(
    all.map(({ node, count, since }) => [node, count === 0 ? 0 : `${count} since ${since}`]),
  );

describe('backlogByPosition and backlogByKey', () => {
  test('positions give the time since another node has had the next entry', () => {
    const metrics = [
      position(0, 'n1', 0),
      position(0, 'n2', 0),
      position(10, 'n1', 1),
      position(20, 'n1', 2),
    ];
    expect(last(backlogByPosition(metrics))).toEqual({ n1: 0, n2: '2 since 10' });
    expect(last(backlogByPosition([...metrics, position(25, 'n2', 1)]))).toEqual({ n1: 0, n2: '1 since 20' });
  });

  test('an entry that was rolled back by the only replica that had it is ignored', () => {
    const metrics = [
      position(0, 'n1', 3),
      position(0, 'n2', 1),
      position(10, 'n1', 1),
      position(20, 'n2', 2),
    ];
    expect(last(backlogByPosition(metrics))).toEqual({ n1: '1 since 20', n2: 0 });
  });

  test('the backlog from ground truth matches a brute-force search', () => {
    const arrivals = fc.array(
      fc.tuple(fc.constantFrom(...nodes), fc.constantFrom('x', 'y'), fc.integer({ min: 1, max: 6 })),
      { maxLength: 30 },
    );
    fc.assert(
      fc.property(arrivals, (drawn) => {
        const groundTruth = drawn.map(([node, key, version], index) => applied(index, node, key, version));
        const found = last(backlogByKey(groundTruth));
        for (const node of new Set(groundTruth.map((item) => item.node))) {
          expect(found[node] ?? 0, `${node} of ${JSON.stringify(drawn)}`).toBe(
            backlogByBruteForce(groundTruth, node),
          );
        }
      }),
    );
  });
});

function backlogByBruteForce(groundTruth: readonly GroundTruthEvent[], node: string): string | 0 {
  const lacks = ['x', 'y'].flatMap((key) => {
    const ofKey = groundTruth.filter((event) => event.key === key);
    const own = ofKey.filter((event) => event.node === node).map(({ version }) => version);
    const missed = ofKey.filter(({ version }) => own.every((held) => compareVersions(version, held) > 0));
    return missed.length > 0 ? [missed[0]?.at ?? 0] : [];
  });
  return lacks.length === 0 ? 0 : `${lacks.length} since ${Math.min(...lacks)}`;
}

test('differences in several logs are added up, and the earliest time counts', () => {
  const inLog = (log: string, time: number, node: string, value: number) => ({
    ...{ time: time, node, value, name: `${log}.position` },
  });
  const metrics = [
    ...[inLog('p0', 0, 'n1', 0), inLog('p0', 0, 'n2', 0), inLog('p1', 0, 'n1', 0), inLog('p1', 0, 'n2', 0)],
    ...[inLog('p0', 10, 'n1', 2), inLog('p1', 20, 'n1', 1)],
  ];
  expect(last(backlogByPosition(metrics))).toEqual({ n1: 0, n2: '3 since 10' });
  expect(last(backlogByPosition([...metrics, inLog('p0', 30, 'n2', 2)]))).toEqual({
    n1: 0,
    n2: '1 since 20',
  });
  expect(last(backlogByPosition([...metrics, inLog('p0', 30, 'n2', 2), inLog('p1', 40, 'n2', 1)]))).toEqual({
    n1: 0,
    n2: 0,
  });
  const { times, owners } = lagByPosition([...metrics, inLog('p0', 30, 'n2', 2)], nodes);
  expect([times, owners]).toEqual([[30], [1]]);
});

it('lagByKey measures the time from the first replica that received a write to each other one', () => {
  const applied = (time: number, node: string, version: number, life = 1): GroundTruthEvent => ({
    at: time,
    node,
    life,
    key: 'x',
    version: [version],
    value: version,
    holds: version,
  });
  const groundTruth = [
    applied(10, 'n1', 1),
    applied(15, 'n2', 1),
    applied(30, 'n2', 2),
    applied(40, 'n1', 1, 2),
    applied(70, 'n3', 1),
    applied(75, 'stranger', 1),
    applied(80, 'n1', 2),
  ];
  const names = ['n1', 'n2', 'n3'];
  const lag = lagByKey(groundTruth, names);
  expect(lag).toEqual({ times: [15, 70, 80], durations: [5, 60, 50], owners: [1, 2, 0], every: 1 });
});

const reported = (time: number, node: string, value: number | null): ReplicaMetric => ({
  time: time,
  node,
  name: 'position',
  value,
});

it('lagByPosition measures how much later than the first node others reach a position', () => {
  const metrics = [
    reported(10, 'n1', 2),
    reported(15, 'n2', 1),
    reported(20, 'n2', null),
    reported(25, 'stranger', 2),
    { ...reported(30, 'n3', 2), name: 'leads' },
    reported(40, 'n2', 2),
  ];
  expect(lagByPosition(metrics, nodes)).toEqual({
    times: [15, 40],
    durations: [5, 30],
    owners: [1, 1],
    every: 1,
  });
});

it('lagByPosition ignores an entry that was rolled back by the only replica that had it', () => {
  const metrics = [
    reported(10, 'n1', 2),
    reported(20, 'n1', 1),
    reported(30, 'n2', 2),
    reported(50, 'n1', 2),
  ];
  expect(lagByPosition(metrics, nodes)).toEqual({ times: [50], durations: [20], owners: [0], every: 1 });
});

it('lagByPosition agrees with a brute-force search for logs that only grow', () => {
  const step = fc.record({ gap: fc.nat(9), node: fc.constantFrom(...nodes), more: fc.nat(3) });
  fc.assert(
    fc.property(fc.array(step, { maxLength: 40 }), (steps) => {
      const reached = new Map<string, number>();
      let now = 0;
      const metrics = steps.map(({ gap, node, more }) => {
        const value = (reached.get(node) ?? 0) + more;
        reached.set(node, value);
        return { ...reported((now += gap), node, value), value, more };
      });
      const expected = metrics.flatMap(({ time: atMs, node, value, more }) => {
        const first = metrics.find((metric) => metric.value >= value) as (typeof metrics)[number];
        return more > 0 && first.time < atMs ? [[atMs, atMs - first.time, nodes.indexOf(node)]] : [];
      });
      const { times, durations, owners } = lagByPosition(metrics, nodes);
      expect(times.map((time, index) => [time, durations[index], owners[index]])).toEqual(expected);
    }),
  );
});

/** Returns how long the value of each stale read had been overwritten, found by comparing every pair of writes. */
function staleByBruteForce(operations: readonly Operation[]): number[] {
  return operations
    .filter(({ f, type }) => f === 'read' && type === 'ok')
    .flatMap((read) => {
      const writes = operations.filter(
        ({ f, type, key }) => f === 'write' && type !== 'fail' && key === read.key,
      );
      const own = writes.find(({ input }) => input === read.output);
      if (!own && read.output !== null) return [];
      const newer = writes.filter((write) => !own || write.invokedAt > own.completedAt);
      const since = Math.min(...newer.map(({ completedAt }) => completedAt));
      return since < read.invokedAt ? [read.invokedAt - since] : [];
    });
}

describe('staleReads', () => {
  it('returns how long ago the value had been overwritten', () => {
    const { operations } = makeHistory(
      w(1, 'x', 1, 0, 100),
      w(1, 'x', 2, 200, 300),
      w(1, 'x', 3, 400, 500),
      r(2, 'x', 1, 350, 360),
      r(2, 'x', 1, 600, 700),
      r(2, 'x', 3, 800, 900),
      r(3, 'x', null, 150, 160),
    );
    const { times, durations, owners } = staleReads(operations);
    expect(times).toEqual([150, 350, 600]);
    expect(durations).toEqual([50, 50, 300]);
    expect(owners.map((position) => operations[position]?.invokedAt)).toEqual(times);
  });

  it('leaves out keys to which a value was written twice', () => {
    const { operations } = makeHistory(
      w(1, 'x', 1, 0, 100),
      w(1, 'x', 1, 200, 300),
      r(2, 'x', null, 400, 500),
    );
    expect(staleReads(operations).times).toEqual([]);
  });

  it('agrees with a brute-force search', () => {
    const span = fc.record({
      from: fc.integer({ min: 0, max: 60 }),
      length: fc.integer({ min: 1, max: 20 }),
    });
    const write = fc.tuple(span, fc.constantFrom('ok', 'fail', 'info'));
    const read = fc.tuple(span, fc.integer({ min: 0, max: 6 }));
    fc.assert(
      fc.property(fc.array(write, { maxLength: 6 }), fc.array(read, { maxLength: 6 }), (writes, reads) => {
        const drafts: Draft[] = [
          ...writes.map(([{ from, length }, type], index) =>
            type === 'ok'
              ? w(index, 'x', index + 1, from, from + length)
              : type === 'fail'
                ? { ...w(index, 'x', index + 1, from, from + length), type: 'fail' as const }
                : w(index, 'x', index + 1, from),
          ),
          ...reads.map(([{ from, length }, value], index) =>
            r(100 + index, 'x', value === 0 ? null : value, from, from + length),
          ),
        ];
        const { operations } = makeHistory(...drafts);
        expect([...staleReads(operations).durations].sort()).toEqual(staleByBruteForce(operations).sort());
      }),
    );
  });
});
