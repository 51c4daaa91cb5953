import fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import {
  applyUpdate,
  type CausalContext,
  mergeSiblings,
  NO_SIBLINGS,
  type Siblings,
  valueOf,
} from '../../../../targets/reference/leaderless/cell.js';
import type { Context } from '../../../../targets/reference/leaderless/options.js';

const NODES = ['n1', 'n2', 'n3'];
const contextOf = (id: string) =>
  ({ host: { id }, options: { versions: 'dotted' }, bugs: new Set() }) as unknown as Context;

/** A step of a history: a replica updates the set, or merges the state of another replica. */
const step = fc.record({
  replica: fc.nat({ max: 2 }),
  from: fc.nat({ max: 2 }),
  f: fc.constantFrom('add', 'remove', 'join', 'join'),
  value: fc.nat({ max: 3 }),
});

/** Executes the steps, and returns the state of each replica along with its elements according to a naive model. */
function execute(steps: readonly { replica: number; from: number; f: string; value: number }[]) {
  const states: Siblings[] = NODES.map(() => NO_SIBLINGS);
  // In the model, each replica keeps every add that it has seen, and a tombstone for every removed add.
  const added = NODES.map(() => new Map<string, number>());
  const removed = NODES.map(() => new Set<string>());
  for (const { replica, from, f, value } of steps) {
    if (f === 'join') {
      states[replica] = mergeSiblings(states[replica] as Siblings, states[from] as Siblings);
      for (const [name, element] of added[from] as Map<string, number>) added[replica]?.set(name, element);
      for (const name of removed[from] as Set<string>) removed[replica]?.add(name);
      continue;
    }
    const next = applyUpdate(states[replica] as Siblings, { f, value }, contextOf(NODES[replica] as string));
    const known = [...(added[replica] as Map<string, number>)].filter(
      ([name, element]) => element === value && !removed[replica]?.has(name),
    );
    expect(next === undefined).toBe(f === 'remove' && known.length === 0);
    if (!next) continue;
    states[replica] = next.state;
    for (const [name] of known) removed[replica]?.add(name);
    if (f === 'add') added[replica]?.set(`${next.id.origin} ${next.id.number}`, value);
  }
  const elements = NODES.map((_, index) =>
    [
      ...new Set(
        [...(added[index] as Map<string, number>)].flatMap(([name, element]) =>
          removed[index]?.has(name) ? [] : [element],
        ),
      ),
    ].sort(),
  );
  return { states, elements };
}

describe('replicas that update a set and merge their states', () => {
  test('behave like an observed-remove set with tombstones', () => {
    fc.assert(
      fc.property(fc.array(step, { maxLength: 40 }), (steps) => {
        const { states, elements } = execute(steps);
        expect(states.map(valueOf)).toEqual(elements);
      }),
      { numRuns: 1_000 },
    );
  });

  test('converge regardless of the merge order', () => {
    const content = ({ seen, siblings }: Siblings) => ({
      seen,
      names: siblings.map(({ origin, number }) => `${origin} ${number}`).sort(),
    });
    fc.assert(
      fc.property(fc.array(step, { maxLength: 40 }), (steps) => {
        const [a, b, c] = execute(steps).states as [Siblings, Siblings, Siblings];
        const merged = mergeSiblings(mergeSiblings(a, b), c);
        expect(content(mergeSiblings(c, mergeSiblings(b, a)))).toEqual(content(merged));
        expect(mergeSiblings(merged, a)).toBe(merged);
      }),
    );
  });
});

test('a save supersedes exactly the versions that its client has seen', () => {
  const save = (object: Siblings, value: string, context?: CausalContext) =>
    applyUpdate(object, { f: 'save', value, ...(context && { context }) }, contextOf('n1')) as NonNullable<
      ReturnType<typeof applyUpdate>
    >;
  const first = save(NO_SIBLINGS, 'a');
  const both = save(first.state, 'b').state;
  expect(valueOf(both)).toEqual(['a', 'b']);
  expect(valueOf(save(both, 'c', { seen: {}, lastWrite: first.id }).state)).toEqual(['b', 'c']);
  expect(valueOf(save(both, 'd', { seen: both.seen }).state)).toEqual(['d']);
});
