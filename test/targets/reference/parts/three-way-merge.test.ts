import fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { mergeThreeWay } from '../../../../targets/reference/parts/three-way-merge.js';

const text = fc.stringMatching(/^[abc]{0,6}$/);

describe('a three-way merge', () => {
  test('takes the only change', () => {
    fc.assert(
      fc.property(text, text, (base, changed) => {
        expect(mergeThreeWay(base, changed, base)).toBe(changed);
        expect(mergeThreeWay(base, base, changed)).toBe(changed);
        expect(mergeThreeWay(base, changed, changed)).toBe(changed);
      }),
    );
  });

  test('does not care which version comes first', () => {
    fc.assert(
      fc.property(text, text, text, (base, one, other) => {
        expect(mergeThreeWay(base, one, other)).toBe(mergeThreeWay(base, other, one));
      }),
    );
  });

  test('keeps changes at different places, and both changes at the same place', () => {
    expect(mergeThreeWay('one two three', 'zero one two three', 'one two')).toBe('zero one two');
    expect(mergeThreeWay('', 'b', 'a')).toBe('ab');
  });
});
