import fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { checkOperations, growOnlySet, type GrowOnlySetInput, type TimedOperation } from '../src/index.js';
import { decideSetOrder } from '../src/models/grow-only.js';
import { isLinearizable } from './brute-force.js';

type Operation = TimedOperation<GrowOnlySetInput<number>, readonly number[] | null>;

/** Number of random histories that are compared with brute force; `RUNS=100000` for a thorough run. */
const RUNS = Number(process.env['RUNS'] ?? 5_000);

const model = growOnlySet<number>();
const searched = { ...model, decide: () => undefined, refute: () => undefined };

const add = (value: number, call: number, end: number): Operation => ({
  input: { f: 'add', value },
  output: null,
  call,
  return: end,
  outcome: 'ok',
});
const read = (values: readonly number[], call: number, end: number): Operation => ({
  input: { f: 'read' },
  output: values,
  call,
  return: end,
  outcome: 'ok',
});
const unknown = ({ input, call }: Operation): Operation => ({ input, call, outcome: 'info' });

interface Draft {
  readonly isAdd: boolean;
  readonly call: number;
  readonly duration: number;
  /** The linearization point, as a fraction of the duration. */
  readonly fraction: number;
  readonly outcomeKind: 'ok' | 'info' | 'never';
  /** A value that a read incorrectly includes or omits. */
  readonly wrongOutput: number | undefined;
}

/** Generates adds of unique values to a real set, and reads of it; some outputs are incorrect. */
function setHistories(maxLength: number): fc.Arbitrary<Operation[]> {
  const draft: fc.Arbitrary<Draft> = fc.record({
    isAdd: fc.boolean(),
    call: fc.nat({ max: maxLength * 2 }),
    duration: fc.nat({ max: 8 }),
    fraction: fc.double({ min: 0, max: 1, noNaN: true }),
    outcomeKind: fc.constantFrom(
      'ok' as const,
      'ok' as const,
      'ok' as const,
      'info' as const,
      'never' as const,
    ),
    wrongOutput: fc.option(fc.integer({ min: 1, max: maxLength >> 1 }), { freq: 6, nil: undefined }),
  });
  return fc.array(draft, { maxLength }).map(perform);
}

function perform(drafts: readonly Draft[]): Operation[] {
  const timed = drafts.map((draft, index) => ({
    ...draft,
    value: index + 1,
    at: draft.call + draft.fraction * draft.duration,
    output: new Set<number>(),
  }));
  const content = new Set<number>();
  for (const operation of [...timed].sort((a, b) => a.at - b.at)) {
    if (!operation.isAdd) operation.output = new Set(content);
    else if (operation.outcomeKind !== 'never') content.add(operation.value);
  }
  return timed.map(({ isAdd, value, output, wrongOutput, call, duration, outcomeKind }) => {
    if (!isAdd && wrongOutput !== undefined && !output.delete(wrongOutput)) output.add(wrongOutput);
    const operation = isAdd
      ? add(value, call, call + duration)
      : read([...output].reverse(), call, call + duration);
    return outcomeKind === 'ok' ? operation : unknown(operation);
  });
}

describe('a grow-only set is decided by the order of its reads', () => {
  test.each<[string, boolean, Operation[]]>([
    ['nothing', true, []],
    ['a value that was never added', false, [read([1], 0, 1)]],
    ['read before it was added', false, [read([1], 0, 1), add(1, 2, 3)]],
    ['read during its add', true, [add(1, 0, 9), read([1], 1, 2), read([1], 3, 4)]],
    ['missing after its add', false, [add(1, 0, 1), read([], 2, 3)]],
    ['not read during its add', true, [add(1, 0, 9), read([], 1, 2)]],
    ['read, and then gone', false, [add(1, 0, 9), read([1], 1, 2), read([], 3, 4)]],
    ['read, and gone at the same time', true, [add(1, 0, 9), read([1], 1, 4), read([], 3, 5)]],
    [
      'two reads, neither of which contains the other',
      false,
      [add(1, 0, 9), add(2, 0, 9), read([1], 0, 9), read([2], 0, 9)],
    ],
    [
      'added sequentially, but read in the opposite order',
      false,
      [add(1, 0, 1), add(2, 2, 3), read([2], 0, 9)],
    ],
    [
      'added before a read, with one that was added after that',
      false,
      [add(1, 0, 3), read([], 1, 6), add(2, 4, 5), read([2], 7, 9), read([1, 2], 10, 11)],
    ],
    ['in any order, and twice', true, [add(1, 0, 1), add(2, 2, 3), read([2, 1, 2], 4, 5)]],
    ['unknown, and read', true, [unknown(add(1, 0, 1)), read([], 2, 3), read([1], 4, 5)]],
    ['unknown, and read before', false, [read([1], 0, 1), unknown(add(1, 2, 3))]],
    ['unknown, and never read', true, [unknown(add(1, 0, 1)), read([], 2, 3)]],
  ])('%s: %s', (_, linearizable, history) => {
    expect(decideSetOrder(history)).toMatchObject({ linearizable, method: 'set-order' });
    expect(isLinearizable(model, history)).toBe(linearizable);
  });

  test('but not if a value is added twice', () => {
    expect(decideSetOrder([add(1, 0, 1), add(1, 2, 3)])).toBeUndefined();
  });

  test('in agreement with brute force', () => {
    const seen = { true: 0, false: 0 };
    fc.assert(
      fc.property(setHistories(6), (history) => {
        const expected = isLinearizable(model, history);
        seen[`${expected}`]++;
        expect(decideSetOrder(history)?.linearizable).toBe(expected);
      }),
      { numRuns: RUNS },
    );
    expect(Math.min(seen.true, seen.false)).toBeGreaterThan(RUNS / 20);
  });

  test('in agreement with the search, for longer histories', () => {
    const seen = { true: 0, false: 0, unknown: 0 };
    fc.assert(
      fc.property(setHistories(24), (history) => {
        const { verdict } = checkOperations(searched, history, { timeoutMs: 100 });
        seen[`${verdict}`]++;
        if (verdict !== 'unknown') expect(decideSetOrder(history)?.linearizable).toBe(verdict);
      }),
      { numRuns: 500 },
    );
    expect(Math.min(seen.true, seen.false)).toBeGreaterThan(25);
    expect(seen.unknown).toBeLessThan(50);
  });

  test('with a conflict as proof', () => {
    fc.assert(
      fc.property(setHistories(12), (history) => {
        const { linearizable, conflict = [] } = decideSetOrder(history) ?? {};
        if (linearizable !== false) return;
        expect(conflict.length).toBeGreaterThan(0);
        expect(conflict.length).toBeLessThanOrEqual(3);
        // The other adds need not have taken effect, but may have.
        const few = history.flatMap((operation, index) =>
          conflict.includes(index) ? [operation] : operation.input.f === 'add' ? [unknown(operation)] : [],
        );
        expect(decideSetOrder(few)?.linearizable).toBe(false);
      }),
      { numRuns: 2_000 },
    );
  });

  test('for ten thousand operations', () => {
    const history: Operation[] = [];
    const content: number[] = [];
    for (let i = 0; i < 10_000; i++) {
      const [call, end] = [i * 4 - 9, i * 4 + 9];
      if (i % 10 === 9) history.push(read([...content], call, end));
      else {
        content.push(i);
        history.push(add(i, call, end));
      }
    }
    expect(checkOperations(model, history)).toMatchObject({
      verdict: true,
      partitions: [{ method: 'set-order' }],
    });
    for (const position of [1_009, 5_009, 9_999]) {
      const lost = position - 502;
      const planted = history.map((operation, index) =>
        index === position
          ? { ...operation, output: operation.output?.filter((value) => value !== lost) }
          : operation,
      );
      const [partition] = checkOperations(model, planted).partitions;
      expect(partition).toMatchObject({ verdict: false, method: 'set-order' });
      expect(partition?.conflict).toContain(planted[position]);
    }
  });
});
