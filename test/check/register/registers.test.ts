import fc from 'fast-check';
import { expect, test } from 'vitest';
import { ByValue } from '../../../src/check/register/registers.js';
import type { Value } from '../../../src/history/event.js';

const values = fc.oneof(
  { weight: 4, arbitrary: fc.integer({ min: -5, max: 20 }) },
  fc.constantFrom<Value>(null, true, '1', '[1]', 0.5, -0, [1], { a: 1 }),
);

test('ByValue behaves like a map keyed by JSON', () => {
  fc.assert(
    fc.property(fc.array(values, { maxLength: 30 }), (all) => {
      const [byValue, byText] = [new ByValue<number>(), new Map<string, number>()];
      for (const [index, value] of all.entries()) {
        const text = JSON.stringify(value);
        expect(byValue.get(structuredClone(value))).toBe(byText.get(text));
        if (byText.has(text)) continue;
        byValue.add(value, index);
        byText.set(text, index);
      }
    }),
  );
});
