import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { cycleDiagram } from '../../../../reports/html/diagram/cycle.js';
import { shortestCycle } from '../../../../reports/model/anomalies.js';
import type { Anomaly, Relation } from '../../../../src/api/anomaly.js';
import { makeHistory, r, w } from '../../../check/make-history.js';

const relation = (from: number, to: number): Relation => ({ from, to, reason: 'real time' });

/** Returns the length of the shortest cycle, found by trying all paths. */
function slowLength(relations: readonly Relation[]): number | undefined {
  const lengths: number[] = [];
  const walk = (start: number, vertex: number, length: number, seen: readonly number[]): void => {
    for (const { from, to } of relations) {
      if (from !== vertex) continue;
      if (to === start) lengths.push(length + 1);
      else if (!seen.includes(to)) walk(start, to, length + 1, [...seen, to]);
    }
  };
  for (const { from } of relations) walk(from, from, 0, [from]);
  return lengths.length > 0 ? Math.min(...lengths) : undefined;
}

describe('shortestCycle', () => {
  it('finds one of the shortest cycles, with each relation beginning where the last one ended', () => {
    const end = fc.integer({ min: 0, max: 5 });
    fc.assert(
      fc.property(fc.array(fc.tuple(end, end), { maxLength: 9 }), (pairs) => {
        const relations = pairs.filter(([a, b]) => a !== b).map(([a, b]) => relation(a, b));
        const cycle = shortestCycle(relations);
        expect(cycle?.length).toBe(slowLength(relations));
        cycle?.forEach(({ to }, index) => expect(cycle[(index + 1) % cycle.length]?.from).toBe(to));
      }),
    );
  });
});

describe('cycleDiagram', () => {
  const history = makeHistory(w(1, 'x', 9, 100, 200), r(1, 'x', null, 300, 400));
  const [write = 0, read = 0] = history.operations.map(({ index }) => index);
  const anomaly: Anomaly = {
    kind: 'stale-read',
    guarantee: 'regular-register',
    key: 'x',
    operations: [write, read],
    relations: [
      { from: write, to: read, reason: 'real time' },
      { from: read, to: write, reason: 'rw' },
    ],
    facts: {},
  };

  it('names every operation, and the reason on every edge', () => {
    const diagram = cycleDiagram(anomaly, history);
    expect(diagram).not.toBe(false);
    for (const words of ['write x=9', 'read x=null', '>real time<', '>rw<'])
      expect((diagram as { text: string }).text.replace(/\s*\n\s*/g, '')).toContain(words);
  });

  it('numbers transactions and gives each step a line, in a box that is large enough', () => {
    const steps = [
      ['append', 'x', 3530],
      ['r', 'a-key-with-a-long-name', [91, 92]],
    ];
    const operations = history.operations.map((operation) => ({
      ...operation,
      f: 'txn',
      input: steps,
      output: steps,
    }));
    const { text } = cycleDiagram(anomaly, { ...history, operations }) as { text: string };
    const longest = 'read a-key-with-a-long-name=[91, 92]';
    for (const line of ['append 3530 to x', longest]) expect(text).toContain(`>${line}</text`);
    for (const name of ['T1', 'T2']) expect(text).toContain(`>${name} · client 1</text`);
    expect(Number(/<rect[^>]* width="(\d+)"/.exec(text)?.[1])).toBeGreaterThan(longest.length * 7.2);
  });

  it('returns false where the relations contain no cycle', () => {
    expect(cycleDiagram({ ...anomaly, relations: anomaly.relations.slice(1) }, history)).toBe(false);
  });
});
