import fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { mergeThreeWay } from '../../../../targets/reference/multi-leader/conflict-rules.js';

const text = fc.stringMatching(/^[abc]{0,6}$/);

describe('a three-way merge', () => {
  test('applies a one-sided change', () => {
    fc.assert(
      fc.property(text, text, (base, changed) => {
        expect(mergeThreeWay(base, changed, base)).toBe(changed);
        expect(mergeThreeWay(base, base, changed)).toBe(changed);
        expect(mergeThreeWay(base, changed, changed)).toBe(changed);
      }),
    );
  });

  test('is commutative', () => {
    fc.assert(
      fc.property(text, text, text, (base, a, b) => {
        expect(mergeThreeWay(base, a, b)).toBe(mergeThreeWay(base, b, a));
      }),
    );
  });

  test('keeps changes to different chunks, and both changes to the same chunk', () => {
    expect(mergeThreeWay('one two three', 'zero one two three', 'one two')).toBe('zero one two');
    expect(mergeThreeWay('', 'b', 'a')).toBe('ab');
  });
});
