import fc from 'fast-check';
import { expect, test } from 'vitest';
import type { Value } from '../../../../src/history/event.js';
import { keyOfStep, type Step } from '../../../../src/history/steps.js';
import { Table } from '../../../../targets/reference/transactional/table.js';

/** Writes to a register, a list and a predicate. No row is inserted twice. */
const change: fc.Arbitrary<Step> = fc.constantFrom<Step>(
  ['w', 'register', 1],
  ['w', 'register', 2],
  ['append', 'list', 1],
  ['append', 'list', 2],
  ['add', 'predicate', 1],
  ['add', 'predicate', 2],
  ['remove', 'predicate', 1],
  ['remove', 'predicate', 2],
);

/** Returns the value of a key after steps, by executing them serially. */
function replayed(key: string, steps: readonly Step[]): Value {
  let value: Value = null;
  for (const [name, of, changed = null] of steps) {
    if (of !== key) continue;
    const held: readonly Value[] = Array.isArray(value) ? value : [];
    if (name === 'w') value = changed;
    else if (name === 'append') value = [...held, changed];
    else {
      const others = held.filter((row) => row !== changed);
      value = name === 'add' ? [...others, changed].sort() : others;
    }
  }
  return value;
}

test('a read returns the value as of its snapshot, plus the uncommitted writes of the reader', () => {
  const commits = fc.array(fc.array(change, { minLength: 1, maxLength: 4 }), { maxLength: 8 });
  fc.assert(
    fc.property(
      commits,
      fc.array(change, { maxLength: 3 }),
      fc.nat({ max: 8 }),
      (all, uncommitted, snapshot) => {
        const table = new Table();
        for (const [number, steps] of all.entries()) {
          for (const row of table.writeSetOf(steps)) table.put(row, number + 1);
        }
        for (const key of ['register', 'list', 'predicate']) {
          const seen = [...all.slice(0, snapshot).flat(), ...uncommitted];
          const value = table.read(key, snapshot, uncommitted);
          // A predicate whose rows are inserted after the snapshot selects none.
          expect(value ?? []).toEqual(replayed(key, seen) ?? []);
          const last = all.findLastIndex((steps) => steps.some((step) => keyOfStep(step) === key));
          expect(table.keyTimestamp(key)).toBe(last + 1);
        }
      },
    ),
  );
});
