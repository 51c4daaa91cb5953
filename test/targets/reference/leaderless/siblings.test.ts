import fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import {
  type Change,
  type Changed,
  changed,
  type Rules,
} from '../../../../targets/reference/leaderless/changes.js';
import {
  joinSiblings,
  NO_SIBLINGS,
  type Siblings,
  valueOfSiblings,
} from '../../../../targets/reference/leaderless/siblings.js';

const NODES = ['n1', 'n2', 'n3'];
const rulesOf = (node: string): Rules => ({ node, versions: 'dotted', bugs: new Set() });

/** A step of a history: a replica changes the object, or joins its state with that of another one. */
const step = fc.record({
  at: fc.nat({ max: 2 }),
  from: fc.nat({ max: 2 }),
  f: fc.constantFrom('add', 'remove', 'join', 'join'),
  value: fc.nat({ max: 3 }),
});

/** Plays steps, and returns what each replica knows, with the adds that it has seen and not removed, by their names. */
function played(steps: readonly { at: number; from: number; f: string; value: number }[]) {
  const states: Siblings[] = NODES.map(() => NO_SIBLINGS);
  // The slow reference: each replica keeps every add and every removed add that it has heard of.
  const added = NODES.map(() => new Map<string, number>());
  const removed = NODES.map(() => new Set<string>());
  for (const { at, from, f, value } of steps) {
    if (f === 'join') {
      states[at] = joinSiblings(states[at] as Siblings, states[from] as Siblings);
      for (const [name, one] of added[from] as Map<string, number>) added[at]?.set(name, one);
      for (const name of removed[from] as Set<string>) removed[at]?.add(name);
      continue;
    }
    const next = changed(states[at] as Siblings, { f, value }, rulesOf(NODES[at] as string));
    const known = [...(added[at] as Map<string, number>)].filter(
      ([name, one]) => one === value && !removed[at]?.has(name),
    );
    expect(next === undefined).toBe(f === 'remove' && known.length === 0);
    if (!next) continue;
    states[at] = next.object;
    for (const [name] of known) removed[at]?.add(name);
    if (f === 'add') added[at]?.set(`${next.id.origin} ${next.id.number}`, value);
  }
  const elements = NODES.map((_, index) =>
    [
      ...new Set(
        [...(added[index] as Map<string, number>)].flatMap(([name, one]) =>
          removed[index]?.has(name) ? [] : [one],
        ),
      ),
    ].sort(),
  );
  return { states, elements };
}

describe('replicas that change a set and join what they have', () => {
  test('show the same as if each had kept every add and every removal that it heard of', () => {
    fc.assert(
      fc.property(fc.array(step, { maxLength: 40 }), (steps) => {
        const { states, elements } = played(steps);
        expect(states.map(valueOfSiblings)).toEqual(elements);
      }),
      { numRuns: 1_000 },
    );
  });

  test('agree once all have heard of each other, in whatever order', () => {
    const content = ({ seen, siblings }: Siblings) => ({
      seen,
      names: siblings.map(({ origin, number }) => `${origin} ${number}`).sort(),
    });
    fc.assert(
      fc.property(fc.array(step, { maxLength: 40 }), (steps) => {
        const [a, b, c] = played(steps).states as [Siblings, Siblings, Siblings];
        const one = joinSiblings(joinSiblings(a, b), c);
        expect(content(joinSiblings(c, joinSiblings(b, a)))).toEqual(content(one));
        expect(joinSiblings(one, a)).toBe(one);
      }),
    );
  });
});

test('a save replaces what its client has seen, and nothing else', () => {
  const save = (object: Siblings, value: string, context?: Change['context']): Changed =>
    changed(object, { f: 'save', value, ...(context && { context }) }, rulesOf('n1')) as Changed;
  const first = save(NO_SIBLINGS, 'a');
  const both = save(first.object, 'b').object;
  expect(valueOfSiblings(both)).toEqual(['a', 'b']);
  expect(valueOfSiblings(save(both, 'c', { seen: {}, own: first.id }).object)).toEqual(['b', 'c']);
  expect(valueOfSiblings(save(both, 'd', { seen: both.seen }).object)).toEqual(['d']);
});
