import fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { checkOperations, explain, stack, type StackInput, type TimedOperation } from '../src/index.js';
import { decideStackOrder } from '../src/models/stack.js';
import { isLinearizable } from './brute-force.js';
import { containerHistories, type ContainerKind, longHistory } from './container-histories.js';

/** Number of random histories that are compared with brute force; `RUNS=100000` for a thorough run. */
const RUNS = Number(process.env['RUNS'] ?? 5_000);

type Operation = TimedOperation<StackInput<number>, number | null>;

const model = stack<number>();
const searched = { ...model, decide: () => undefined, refute: () => undefined };
const kind: ContainerKind<StackInput<number>> = {
  put: (value) => ({ f: 'push', value }),
  take: { f: 'pop' },
  takeFrom: (content) => content.pop(),
};

const put = (value: number, call: number, end: number): Operation => ({
  input: kind.put(value),
  output: null,
  call,
  return: end,
  outcome: 'ok',
});
const take = (value: number | null, call: number, end: number): Operation => ({
  input: kind.take,
  output: value,
  call,
  return: end,
  outcome: 'ok',
});
const unknown = ({ input, call }: Operation): Operation => ({ input, call, outcome: 'info' });

describe('a stack is decided by order', () => {
  test.each<[string, boolean, Operation[]]>([
    ['a value that was never put', false, [take(1, 0, 1)]],
    ['one value taken twice', false, [put(1, 0, 1), take(1, 2, 3), take(1, 4, 5)]],
    ['taken before it was put', false, [take(1, 0, 1), put(1, 2, 3)]],
    ['taken during its put', true, [put(1, 0, 9), take(1, 1, 2)]],
    ['initially empty', true, [take(null, 0, 1), put(1, 2, 3), take(1, 4, 5)]],
    ['empty although an item is present', false, [put(1, 0, 1), take(null, 2, 3), take(1, 4, 5)]],
    [
      'empty although overlapping items keep it nonempty',
      false,
      [put(1, 0, 1), put(2, 3, 4), take(1, 5, 6), take(null, 2, 8), take(2, 9, 10)],
    ],
    [
      'empty between two items',
      true,
      [put(1, 0, 1), take(1, 3, 6), take(null, 2, 8), put(2, 5, 7), take(2, 9, 10)],
    ],
    ['unknown put that was taken', true, [unknown(put(1, 0, 1)), take(1, 5, 6)]],
    ['unknown put that was not taken', true, [unknown(put(1, 0, 1)), take(null, 5, 6)]],
    ['last in, first out', true, [put(1, 0, 1), put(2, 2, 3), take(2, 4, 5), take(1, 6, 7)]],
    ['out of order', false, [put(1, 0, 1), put(2, 2, 3), take(1, 4, 5), take(2, 6, 7)]],
    [
      'out of order, if the pushes did not overlap',
      true,
      [put(1, 0, 3), put(2, 2, 4), take(1, 5, 6), take(2, 7, 8)],
    ],
    ['an item below one that is never popped', false, [put(1, 0, 1), put(2, 2, 3), take(1, 4, 5)]],
    [
      'an item that is pushed and popped on top of another',
      true,
      [put(1, 0, 1), put(2, 2, 3), take(2, 4, 5), put(3, 6, 7), take(3, 8, 9), take(1, 10, 11)],
    ],
    [
      'three items that would each have to be below another',
      false,
      [put(1, 0, 1), put(2, 2, 3), put(3, 4, 5), take(2, 6, 7), take(3, 8, 9), take(1, 10, 11)],
    ],
    [
      'out of order, except for an unknown pop of the item above',
      true,
      [put(1, 0, 1), put(2, 2, 3), unknown(take(0, 2, 3)), take(1, 4, 5)],
    ],
    [
      'an unknown pop that came too late',
      false,
      [put(1, 0, 1), put(2, 2, 3), take(1, 4, 5), unknown(take(0, 6, 7))],
    ],
    [
      'two items above, and one unknown pop in time',
      false,
      [
        put(1, 0, 1),
        put(2, 2, 3),
        put(3, 4, 5),
        unknown(take(0, 2, 3)),
        take(1, 6, 7),
        unknown(take(0, 8, 9)),
      ],
    ],
    [
      'two items above, and two unknown pops in time',
      true,
      [
        put(1, 0, 1),
        put(2, 2, 3),
        put(3, 4, 5),
        unknown(take(0, 2, 3)),
        take(1, 6, 7),
        unknown(take(0, 7, 9)),
      ],
    ],
    ['empty, and an unknown pop in time', true, [put(1, 0, 1), unknown(take(0, 2, 3)), take(null, 4, 5)]],
    [
      'empty at the only instant for which unknown pops suffice',
      true,
      [
        put(2, 3, 4),
        put(3, 4, 6),
        put(5, 6, 6),
        take(null, 6, 7),
        unknown(take(0, 4, 5)),
        unknown(take(0, 7, 8)),
      ],
    ],
    [
      'empty, and an unknown pop that came too late',
      false,
      [put(1, 0, 1), take(null, 4, 5), unknown(take(0, 6, 7))],
    ],
  ])('%s: %s', (_, linearizable, history) => {
    expect(decideStackOrder(history)).toMatchObject({ linearizable, method: 'stack-order' });
    expect(isLinearizable(model, history)).toBe(linearizable);
  });

  test('but not if a value is pushed twice', () => {
    expect(decideStackOrder([put(1, 0, 1), put(1, 2, 3)])).toBeUndefined();
  });

  test('but not if pops of unknown outcome may have removed either one item or others, each at a different time', () => {
    const history = [
      put(2, 3, 4),
      put(3, 4, 6),
      put(5, 6, 6),
      take(null, 6, 7),
      unknown(take(0, 4, 5)),
      unknown(take(0, 7, 8)),
      put(10, 20, 21),
      put(11, 22, 23),
      unknown(take(0, 22, 23)),
      take(10, 24, 25),
    ];
    expect(decideStackOrder(history)).toBeUndefined();
    expect(checkOperations(model, history).verdict).toBe(isLinearizable(model, history));
  });

  test('for a thousand operations with indeterminate pops', () => {
    const history = longHistory(kind, 5).map((operation, index) =>
      index % 97 === 50 ? unknown(operation) : operation,
    );
    expect(checkOperations(model, history).partitions).toMatchObject([
      { verdict: true, method: 'stack-order' },
    ]);
    const takes = history.filter(({ input, outcome }) => input.f === 'pop' && outcome === 'ok');
    const last = takes.at(-1) as Operation;
    const planted = history.map((op) => (op === last ? { ...op, output: 1 } : op));
    expect(checkOperations(model, planted).partitions).toMatchObject([
      { verdict: false, method: 'stack-order' },
    ]);
  });

  test.each([
    ['most outcomes known', 12],
    ['many outcomes unknown', 2],
  ])('in agreement with brute force: %s', (_, known) => {
    const seen = { true: 0, false: 0, undecided: 0 };
    fc.assert(
      fc.property(containerHistories(kind, 7, known), (history) => {
        const decision = decideStackOrder(history);
        seen[`${decision?.linearizable ?? 'undecided'}`]++;
        if (decision) expect(decision.linearizable).toBe(isLinearizable(model, history));
      }),
      { numRuns: RUNS },
    );
    expect(seen.undecided).toBeLessThan(RUNS / 500);
    expect(Math.min(seen.true, seen.false)).toBeGreaterThan(RUNS / 50);
  });

  test.each([
    ['most outcomes known', 24, 12],
    ['many outcomes unknown', 18, 4],
  ])(
    'in agreement with the search, for longer histories: %s',
    (_, maxLength, known) => {
      const seen = { true: 0, false: 0, undecided: 0 };
      fc.assert(
        fc.property(containerHistories(kind, maxLength, known), (history) => {
          const decision = decideStackOrder(history);
          const { verdict } = checkOperations(searched, history, { timeoutMs: 100 });
          if (!decision || verdict === 'unknown') {
            seen.undecided++;
            return;
          }
          seen[`${decision.linearizable}`]++;
          expect(decision.linearizable).toBe(verdict);
        }),
        { numRuns: 500 },
      );
      expect(Math.min(seen.true, seen.false)).toBeGreaterThan(25);
      expect(seen.undecided).toBeLessThan(100);
    },
    60_000,
  );

  test('for ten thousand operations, with a small counterexample', () => {
    const history = longHistory(kind, 50);
    expect(checkOperations(model, history)).toMatchObject({
      verdict: true,
      partitions: [{ method: 'stack-order' }],
    });
    for (const [position, operation] of history.entries()) {
      if (position % 2_003 !== 1_500 || operation.input.f === 'push') continue;
      const gone = 1 + 200 * Math.floor(position / 400);
      const planted = history.map((op, index) => (index === position ? { ...op, output: gone } : op));
      const { verdict, partitions } = checkOperations(model, planted);
      expect(verdict).toBe(false);
      const [partition] = partitions;
      const { operations, isMinimal } = explain(model, partition as never);
      expect({ isMinimal, few: operations.length <= 4 }).toEqual({ isMinimal: true, few: true });
    }
  });
});
