import fc from 'fast-check';
import { expect, test } from 'vitest';
import { type Edit, edited, transformedLists } from '../../../../targets/reference/parts/text-edits.js';

/** Returns edits that make sense one after the other, beginning with a text of three letters. */
const editsBy = (by: string): fc.Arbitrary<readonly Edit[]> =>
  fc
    .array(fc.record({ place: fc.nat({ max: 99 }), letter: fc.option(fc.constantFrom('x', 'y')) }), {
      maxLength: 5,
    })
    .map((drafts) => {
      let length = 3;
      return drafts.flatMap(({ place, letter }): Edit[] => {
        if (letter === null && length === 0) return [];
        const at = place % (letter === null ? length : length + 1);
        length += letter === null ? -1 : 1;
        return [letter === null ? { at } : { at, letter, by }];
      });
    });

test('whoever comes first, two lists of edits lead to the same text', () => {
  fc.assert(
    fc.property(editsBy('a'), editsBy('b'), (ours, theirs) => {
      const [ourLater, theirLater] = transformedLists(ours, theirs);
      const text = 'abc';
      expect(edited(edited(text, theirs), ourLater)).toBe(edited(edited(text, ours), theirLater));
    }),
    { numRuns: 5_000 },
  );
});
