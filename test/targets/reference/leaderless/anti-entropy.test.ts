import fc from 'fast-check';
import { expect, test } from 'vitest';
import type { Cell } from '../../../../targets/reference/leaderless/cell.js';
import { leafOf, merkleTreeOf } from '../../../../targets/reference/leaderless/anti-entropy.js';

const cellsOf = (versions: Readonly<Record<string, number>>): [string, Cell][] =>
  Object.entries(versions).map(([key, counter]) => [key, { value: counter, version: [counter, 'n1'] }]);

const store = fc.dictionary(fc.string({ maxLength: 4 }), fc.integer({ min: 1, max: 3 }));

test('two Merkle trees differ in exactly the leaves whose keys differ', () => {
  fc.assert(
    fc.property(store, store, (left, right) => {
      const [a, b] = [merkleTreeOf(cellsOf(left)), merkleTreeOf(cellsOf(right))];
      const found = new Set(
        a.leaves.flatMap((row, branch) =>
          row.flatMap((hash, leaf) => (hash === b.leaves[branch]?.[leaf] ? [] : [`${branch} ${leaf}`])),
        ),
      );
      const keys = new Set([...Object.keys(left), ...Object.keys(right)]);
      const different = [...keys].filter((key) => left[key] !== right[key]);
      expect(found).toEqual(new Set(different.map((key) => leafOf(key).join(' '))));
      for (const name of found) {
        const branch = Number(name.split(' ')[0]);
        expect(a.branches[branch]).not.toBe(b.branches[branch]);
      }
    }),
    { numRuns: 1_000 },
  );
});
