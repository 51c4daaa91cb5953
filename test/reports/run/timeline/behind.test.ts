import fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { type Behind, behindByPositions, behindByTruth } from '../../../../reports/run/timeline/behind.js';
import { lagOfPositions } from '../../../../reports/run/timeline/replication-lag.js';
import { compareVersions, type GroundTruthEvent } from '../../../../src/history/ground-truth.js';

const nodes = ['n1', 'n2', 'n3'];
const reveal = (at: number, node: string, key: string, version: number): GroundTruthEvent => ({
  ...{ at, node, key, version: [version], life: 1, value: version, holds: version },
});
const position = (at: number, node: string, value: number) => ({ at, node, name: 'position', value });

/** Returns the last state of each node. */
const last = (all: readonly Behind[]) =>
  Object.fromEntries(
    all.map(({ node, count, since }) => [node, count === 0 ? 0 : `${count} since ${since}`]),
  );

describe('behindByPositions and behindByTruth', () => {
  test('positions give the time since another node has had the next entry', () => {
    const metrics = [
      position(0, 'n1', 0),
      position(0, 'n2', 0),
      position(10, 'n1', 1),
      position(20, 'n1', 2),
    ];
    expect(last(behindByPositions(metrics))).toEqual({ n1: 0, n2: '2 since 10' });
    expect(last(behindByPositions([...metrics, position(25, 'n2', 1)]))).toEqual({ n1: 0, n2: '1 since 20' });
  });

  test('an entry that its only holder took back is ignored', () => {
    const metrics = [
      position(0, 'n1', 3),
      position(0, 'n2', 1),
      position(10, 'n1', 1),
      position(20, 'n2', 2),
    ];
    expect(last(behindByPositions(metrics))).toEqual({ n1: '1 since 20', n2: 0 });
  });

  test('revealed versions give the same result as a slow search', () => {
    const arrivals = fc.array(
      fc.tuple(fc.constantFrom(...nodes), fc.constantFrom('x', 'y'), fc.integer({ min: 1, max: 6 })),
      { maxLength: 30 },
    );
    fc.assert(
      fc.property(arrivals, (drawn) => {
        const groundTruth = drawn.map(([node, key, version], index) => reveal(index, node, key, version));
        const found = last(behindByTruth(groundTruth));
        for (const node of new Set(groundTruth.map((one) => one.node))) {
          expect(found[node] ?? 0, `${node} of ${JSON.stringify(drawn)}`).toBe(slowly(groundTruth, node));
        }
      }),
    );
  });
});

function slowly(groundTruth: readonly GroundTruthEvent[], node: string): string | 0 {
  const lacks = ['x', 'y'].flatMap((key) => {
    const ofKey = groundTruth.filter((one) => one.key === key);
    const own = ofKey.filter((one) => one.node === node).map(({ version }) => version);
    const missed = ofKey.filter(({ version }) => own.every((held) => compareVersions(version, held) > 0));
    return missed.length > 0 ? [missed[0]?.at ?? 0] : [];
  });
  return lacks.length === 0 ? 0 : `${lacks.length} since ${Math.min(...lacks)}`;
}

test('differences in several logs are added up, and the earliest time counts', () => {
  const inLog = (log: string, at: number, node: string, value: number) => ({
    ...{ at, node, value, name: `${log}.position` },
  });
  const metrics = [
    ...[inLog('p0', 0, 'n1', 0), inLog('p0', 0, 'n2', 0), inLog('p1', 0, 'n1', 0), inLog('p1', 0, 'n2', 0)],
    ...[inLog('p0', 10, 'n1', 2), inLog('p1', 20, 'n1', 1)],
  ];
  expect(last(behindByPositions(metrics))).toEqual({ n1: 0, n2: '3 since 10' });
  expect(last(behindByPositions([...metrics, inLog('p0', 30, 'n2', 2)]))).toEqual({
    n1: 0,
    n2: '1 since 20',
  });
  expect(last(behindByPositions([...metrics, inLog('p0', 30, 'n2', 2), inLog('p1', 40, 'n2', 1)]))).toEqual({
    n1: 0,
    n2: 0,
  });
  const { at, of } = lagOfPositions([...metrics, inLog('p0', 30, 'n2', 2)], (name) => nodes.indexOf(name));
  expect([at, of]).toEqual([[30], [1]]);
});
