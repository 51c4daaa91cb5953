import fc from 'fast-check';
import { expect, test } from 'vitest';
import { SequenceMap } from '../../src/base/sequence-map.js';

test('numbered items come and go as in a map', () => {
  // A step adds an item, or removes the one of this age among those present, or one that does not exist.
  const steps = fc.array(fc.option(fc.nat(3), { freq: 2 }), { minLength: 300, maxLength: 600 });
  fc.assert(
    fc.property(steps, (all) => {
      const [numbered, map] = [new SequenceMap<object>(), new Map<number, object>()];
      let added = 0;
      for (const age of all) {
        if (age === null) {
          expect(numbered.next).toBe(++added);
          map.set(added, { added });
          numbered.add({ added });
          continue;
        }
        const number = [...map.keys()][age] ?? added - 40 * age + 1;
        expect(numbered.get(number)).toEqual(map.get(number));
        map.delete(number);
        numbered.delete(number);
      }
      expect(numbered.entries()).toEqual([...map]);
    }),
    { numRuns: 30 },
  );
});
