import fc from 'fast-check';
import { expect, test } from 'vitest';
import type { Cell } from '../../../../targets/reference/leaderless/cell.js';
import { leafOf, merkleTreeOf } from '../../../../targets/reference/leaderless/merkle-tree.js';

const cellsOf = (versions: Readonly<Record<string, number>>): [string, Cell][] =>
  Object.entries(versions).map(([key, counter]) => [key, { value: counter, version: [counter, 'n1'] }]);

const store = fc.dictionary(fc.string({ maxLength: 4 }), fc.integer({ min: 1, max: 3 }));

test('the leaves that differ are those of keys that differ', () => {
  fc.assert(
    fc.property(store, store, (one, other) => {
      const [a, b] = [merkleTreeOf(cellsOf(one)), merkleTreeOf(cellsOf(other))];
      const found = new Set(
        a.leaves.flatMap((row, branch) =>
          row.flatMap((hash, leaf) => (hash === b.leaves[branch]?.[leaf] ? [] : [`${branch} ${leaf}`])),
        ),
      );
      const keys = new Set([...Object.keys(one), ...Object.keys(other)]);
      const different = [...keys].filter((key) => one[key] !== other[key]);
      expect(found).toEqual(new Set(different.map((key) => leafOf(key).join(' '))));
      for (const name of found) {
        const branch = Number(name.split(' ')[0]);
        expect(a.branches[branch]).not.toBe(b.branches[branch]);
      }
    }),
    { numRuns: 1_000 },
  );
});
