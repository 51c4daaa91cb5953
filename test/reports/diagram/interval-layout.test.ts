import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { layoutIntervals, positionAt, spreadTimes } from '../../../reports/diagram/interval-layout.js';
import { makeHistory, w } from '../../check/make-history.js';

const intervals = fc.array(fc.record({ time: fc.nat(1000), length: fc.nat(500), open: fc.boolean() }), {
  minLength: 1,
  maxLength: 8,
});

describe('layoutIntervals', () => {
  it('gives every label enough space, and keeps the order of all invocations and completions', () => {
    fc.assert(
      fc.property(intervals, fc.integer({ min: 1, max: 30 }), (drafts, room) => {
        const { operations } = makeHistory(
          ...drafts.map(({ time, length, open }, number) =>
            w(number, 'x', number, time, open ? undefined : time + 1 + length),
          ),
        );
        const layout = layoutIntervals(operations, { widthOf: () => room, gapOf: () => 2 });
        const times = layout.intervals.flatMap(({ operation, start, end, open }) => [
          { order: operation.index, x: start },
          ...(open ? [] : [{ order: operation.completedIndex, x: end }]),
        ]);
        times.sort((a, b) => a.order - b.order);
        for (const [index, { x }] of times.entries()) {
          if (index > 0) expect(x).toBeGreaterThanOrEqual((times[index - 1]?.x ?? 0) + 2);
        }
        for (const { start, end } of layout.intervals) {
          expect(end - start).toBeGreaterThanOrEqual(room);
          expect(end).toBeLessThanOrEqual(layout.width);
        }
      }),
    );
  });

  it('places other times between those of the layout', () => {
    const { operations } = makeHistory(w(1, 'x', 1, 0, 100), w(1, 'x', 2, 200, 300));
    const layout = layoutIntervals(operations, { widthOf: () => 10, gapOf: () => 10 });
    expect([0, 50, 100, 150, 300, -5, 999].map((ns) => positionAt(layout, ns))).toEqual([
      0, 5, 10, 15, 30, 0, 30,
    ]);
  });
});

describe('spreadTimes', () => {
  const points = fc.uniqueArray(fc.record({ ns: fc.nat(1000), gap: fc.integer({ min: 1, max: 60 }) }), {
    minLength: 2,
    maxLength: 6,
    selector: ({ ns }) => ns,
  });

  it('keeps times in order between their neighbors, and apart where there is room', () => {
    fc.assert(
      fc.property(points, fc.array(fc.nat(1100), { maxLength: 30 }), (drafts, times) => {
        let x = 0;
        const scale = drafts.sort((a, b) => a.ns - b.ns).map(({ ns, gap }) => ({ ns, x: (x += gap) }));
        const positions = spreadTimes({ scale }, times);
        const inside = [...new Set(times)].filter(
          (ns) =>
            ns > (scale[0]?.ns ?? 0) &&
            ns < (scale.at(-1)?.ns ?? 0) &&
            scale.every((anchor) => anchor.ns !== ns),
        );
        expect([...positions.keys()].sort((a, b) => a - b)).toEqual(inside.sort((a, b) => a - b));
        for (const [right, to] of scale.entries()) {
          const from = scale[right - 1];
          if (!from) continue;
          const between = inside.filter((ns) => ns > from.ns && ns < to.ns);
          const gap = Math.min(7, (to.x - from.x) / (between.length + 1));
          const row = [from.x, ...between.map((ns) => positions.get(ns) ?? NaN), to.x];
          for (let index = 1; index < row.length; index++) {
            expect((row[index] ?? NaN) - (row[index - 1] ?? NaN)).toBeGreaterThanOrEqual(gap - 1e-9);
          }
        }
      }),
    );
  });

  it('keeps proportions where times are already apart', () => {
    const scale = [
      { ns: 0, x: 10 },
      { ns: 100, x: 110 },
    ];
    expect([...spreadTimes({ scale }, [20, 50, 51])].sort()).toEqual([
      [20, 30],
      [50, 60],
      [51, 67],
    ]);
  });
});
