import fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { checkOperations, explain, queue, type QueueInput, type TimedOperation } from '../src/index.js';
import { decideQueueOrder } from '../src/models/queue.js';
import { isLinearizable } from './brute-force.js';
import { containerHistories, type ContainerKind, longHistory } from './container-histories.js';

/** Number of random histories that are compared with brute force; `RUNS=100000` for a thorough run. */
const RUNS = Number(process.env['RUNS'] ?? 5_000);

type Operation = TimedOperation<QueueInput<number>, number | null>;

const model = queue<number>();
const searched = { ...model, decide: () => undefined, refute: () => undefined };
const kind: ContainerKind<QueueInput<number>> = {
  put: (value) => ({ f: 'enqueue', value }),
  take: { f: 'dequeue' },
  takeFrom: (content) => content.shift(),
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

describe('a queue is decided by order', () => {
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
    ['first in, first out', true, [put(1, 0, 1), put(2, 2, 3), take(1, 4, 5), take(2, 6, 7)]],
    ['overtaken', false, [put(1, 0, 1), put(2, 2, 3), take(2, 4, 5), take(1, 6, 7)]],
    ['overtaken and never taken', false, [put(1, 0, 1), put(2, 2, 3), take(2, 4, 5)]],
    [
      'overtaken, if the takes did not overlap',
      true,
      [put(1, 0, 1), put(2, 2, 3), take(2, 4, 7), take(1, 6, 8)],
    ],
    [
      'missing, and an unknown take that removed it',
      true,
      [put(1, 0, 1), put(2, 2, 3), unknown(take(0, 3, 4)), take(2, 5, 6)],
    ],
    [
      'missing, and an unknown take that came too late',
      false,
      [put(1, 0, 1), put(2, 2, 3), take(2, 5, 6), unknown(take(0, 7, 8))],
    ],
    [
      'two missing, and one unknown take',
      false,
      [put(1, 0, 1), put(2, 2, 3), put(3, 4, 5), unknown(take(0, 3, 4)), take(3, 6, 7)],
    ],
    ['empty, and an unknown take in time', true, [put(1, 0, 1), unknown(take(0, 2, 3)), take(null, 4, 5)]],
    [
      'empty, and an unknown take that came too late',
      false,
      [put(1, 0, 1), take(null, 4, 5), unknown(take(0, 6, 7))],
    ],
    [
      'empty at the only instant for which unknown takes suffice',
      true,
      [put(1, 0, 1), put(2, 2, 4), unknown(take(0, 3, 4)), take(null, 2, 9), unknown(take(0, 10, 11))],
    ],
    [
      'empty twice, and an unknown take for one of the two',
      false,
      [put(1, 0, 1), unknown(take(0, 0, 1)), take(null, 2, 3), put(2, 4, 5), take(null, 6, 7)],
    ],
  ])('%s: %s', (_, linearizable, history) => {
    expect(decideQueueOrder(history)).toMatchObject({ linearizable, method: 'queue-order' });
    expect(isLinearizable(model, history)).toBe(linearizable);
  });

  test('but not if a value is enqueued twice', () => {
    expect(decideQueueOrder([put(1, 0, 1), put(1, 2, 3)])).toBeUndefined();
  });

  test.each([
    ['most outcomes known', 12],
    ['many outcomes unknown', 2],
  ])('in agreement with brute force: %s', (_, known) => {
    const seen = { true: 0, false: 0 };
    fc.assert(
      fc.property(containerHistories(kind, 7, known), (history) => {
        const decision = decideQueueOrder(history);
        expect(decision).toBeDefined();
        seen[`${decision?.linearizable ?? false}`]++;
        expect(decision?.linearizable).toBe(isLinearizable(model, history));
      }),
      { numRuns: RUNS },
    );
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
          const decision = decideQueueOrder(history);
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
      partitions: [{ method: 'queue-order' }],
    });
    for (const [position, operation] of history.entries()) {
      if (position % 2_003 !== 1_500 || operation.input.f === 'enqueue') continue;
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
