import fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { longestLinearization } from '../../../../reports/diagram/linearization.js';
import { linearizationDiagram } from '../../../../reports/html/diagram/linearization.js';
import { timeFormat } from '../../../../src/base/format.js';
import { type Draft, makeHistory, r, w } from '../../../check/make-history.js';

/** Reads the bars of a diagram by operation, and the positions of its numbers and crosses. */
function read(text: string) {
  const number = (pattern: RegExp) => [...text.matchAll(pattern)].map((found) => found.slice(1).map(Number));
  const bars = new Map(
    number(
      /data-operation="(\d+)"[\s\S]*?<rect\s+x="([\d.]+)"\s+y="([\d.]+)"\s+width="([\d.]+)"\s+height="(\d+)"/g,
    ).map(([index = 0, x = 0, y = 0, width = 0, height = 0]) => [
      index,
      { left: x, right: x + width, middle: y + height / 2 },
    ]),
  );
  return {
    bars,
    points: number(/<circle cx="([\d.]+)" cy="([\d.]+)"/g),
    crosses: text.match(/class="cross"/g) ?? [],
  };
}

const drafts = fc.array(
  fc.record({
    write: fc.boolean(),
    value: fc.integer({ min: 1, max: 3 }),
    from: fc.integer({ min: 0, max: 30 }),
    length: fc.integer({ min: 1, max: 15 }),
  }),
  { minLength: 1, maxLength: 7 },
);

describe('linearizationDiagram', () => {
  test('draws each linearization point within its bar, in order, and a cross for each that cannot come next', () => {
    fc.assert(
      fc.property(drafts, (all) => {
        const history = makeHistory(
          ...all.map(({ write, value, from, length }, index): Draft =>
            write ? w(index, 'x', value, from, from + length) : r(index, 'x', value, from, from + length),
          ),
        );
        const longest = longestLinearization(history.operations);
        if (!longest) return;
        const { bars, points, crosses } = read(linearizationDiagram(longest, timeFormat([40])).text);
        expect(bars.size).toBe(longest.order.length + longest.stuck.length);
        expect(crosses).toHaveLength(longest.stuck.length);
        expect(points).toHaveLength(longest.order.length);
        let before = -Infinity;
        for (const [position, { index }] of longest.order.entries()) {
          const [x = NaN, y] = points[position] ?? [];
          const bar = bars.get(index);
          expect(x).toBeGreaterThan(before);
          expect(x).toBeGreaterThanOrEqual(bar?.left ?? NaN);
          expect(x).toBeLessThanOrEqual(bar?.right ?? NaN);
          expect(y).toBe(bar?.middle);
          before = x;
        }
      }),
    );
  });

  test('begins with a cross where no operation can come first', () => {
    const { operations } = makeHistory(r(1, 'x', 7, 0, 10));
    const longest = longestLinearization(operations);
    if (!longest) throw new Error('It fits.');
    const { text } = linearizationDiagram(longest, timeFormat([40]));
    expect(text).toContain('class="cross"');
    expect(text).not.toContain('class="dead-end"');
  });
});
