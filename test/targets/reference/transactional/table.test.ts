import fc from 'fast-check';
import { expect, test } from 'vitest';
import type { Value } from '../../../../src/history/event.js';
import { keyOfStep, type Step } from '../../../../src/history/steps.js';
import { Table } from '../../../../targets/reference/transactional/table.js';

/** Changes of a register, a list and a condition. No row is inserted twice. */
const change: fc.Arbitrary<Step> = fc.constantFrom<Step>(
  ['w', 'register', 1],
  ['w', 'register', 2],
  ['append', 'list', 1],
  ['append', 'list', 2],
  ['add', 'condition', 1],
  ['add', 'condition', 2],
  ['remove', 'condition', 1],
  ['remove', 'condition', 2],
);

/** Returns the value of a key after steps, by doing them one after the other. */
function replayed(key: string, steps: readonly Step[]): Value {
  let value: Value = null;
  for (const [name, of, changed = null] of steps) {
    if (of !== key) continue;
    const held: readonly Value[] = Array.isArray(value) ? value : [];
    if (name === 'w') value = changed;
    else if (name === 'append') value = [...held, changed];
    else {
      const others = held.filter((one) => one !== changed);
      value = name === 'add' ? [...others, changed].sort() : others;
    }
  }
  return value;
}

test('a table shows each key as it was at any commit, with what the reader has changed itself', () => {
  const commits = fc.array(fc.array(change, { minLength: 1, maxLength: 4 }), { maxLength: 8 });
  fc.assert(
    fc.property(commits, fc.array(change, { maxLength: 3 }), fc.nat({ max: 8 }), (all, own, at) => {
      const table = new Table();
      for (const [number, steps] of all.entries()) {
        for (const row of table.after(steps)) table.put(row, number + 1);
      }
      for (const key of ['register', 'list', 'condition']) {
        const seen = [...all.slice(0, at).flat(), ...own];
        const shown = table.read(key, at, own);
        // A condition that rows fulfil only later selects none now.
        expect(shown ?? []).toEqual(replayed(key, seen) ?? []);
        const last = all.findLastIndex((steps) => steps.some((step) => keyOfStep(step) === key));
        expect(table.lastChangeOf(key)).toBe(last + 1);
      }
    }),
  );
});
