import fc from 'fast-check';
import { expect, test } from 'vitest';
import { type Edit, applyEdits, transform } from '../../../../targets/reference/parts/text-edits.js';

/** Generates a valid sequence of edits to a text of three characters. */
const editsBy = (by: string): fc.Arbitrary<readonly Edit[]> =>
  fc
    .array(fc.record({ offset: fc.nat({ max: 99 }), letter: fc.option(fc.constantFrom('x', 'y')) }), {
      maxLength: 5,
    })
    .map((drafts) => {
      let length = 3;
      return drafts.flatMap(({ offset, letter }): Edit[] => {
        if (letter === null && length === 0) return [];
        const position = offset % (letter === null ? length : length + 1);
        length += letter === null ? -1 : 1;
        return [letter === null ? { at: position } : { at: position, letter, by }];
      });
    });

test('two concurrent lists of edits produce the same text in either order (TP1)', () => {
  fc.assert(
    fc.property(editsBy('a'), editsBy('b'), (ours, theirs) => {
      const [ourLater, theirLater] = transform(ours, theirs);
      const text = 'abc';
      expect(applyEdits(applyEdits(text, theirs), ourLater)).toBe(
        applyEdits(applyEdits(text, ours), theirLater),
      );
    }),
    { numRuns: 5_000 },
  );
});
