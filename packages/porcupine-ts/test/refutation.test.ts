import fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import {
  appendLog,
  checkOperations,
  counterFrom,
  explain,
  growOnlySet,
  keyValue,
  type Model,
  multiRegister,
  queue,
  readModifyWrite,
  register,
  set,
  stack,
  type TimedOperation,
  unorderedQueue,
} from '../src/index.js';
import { isLinearizable } from './brute-force.js';
import { fail, info, ok } from './models/model-tests.js';
import { histories, RUNS } from './random-histories.js';

type AnyModel = Model<unknown, unknown, unknown>;
type Operation = TimedOperation<unknown, unknown>;

const value = fc.nat({ max: 4 });
const values = fc.array(value, { maxLength: 3 });
const text = fc.constantFrom('a', 'b', 'ab', 'ba', 'bb', 'aab', null);
const f = (...names: string[]): fc.Arbitrary<{ f: string }> => fc.record({ f: fc.constantFrom(...names) });
const fValue = (...names: string[]): fc.Arbitrary<{ f: string; value: number }> =>
  fc.record({ f: fc.constantFrom(...names), value });

/** Each model with its inputs and with outputs, most of which are incorrect. */
const dataTypes: Readonly<
  Record<
    string,
    readonly [model: unknown, input: fc.Arbitrary<unknown>, output: (f: string) => fc.Arbitrary<unknown>]
  >
> = {
  register: [
    register<number>(2),
    fc.oneof(f('read'), fValue('write'), fc.record({ f: fc.constant('cas'), expected: value, value })),
    (name) => (name === 'read' ? value : name === 'cas' ? fc.boolean() : fc.constant(null)),
  ],
  'read-modify-write': [readModifyWrite<number>(2), fc.oneof(f('read'), fValue('swap')), () => value],
  'key-value store': [
    keyValue(),
    fc.oneof(
      fc.record({ f: fc.constant('get'), key: fc.constant('x') }),
      fc.record({
        f: fc.constantFrom('put', 'append', 'append', 'delete'),
        key: fc.constant('x'),
        value: fc.constantFrom('a', 'b', 'ab'),
      }),
    ),
    (name) => (name === 'get' ? text : fc.constant(null)),
  ],
  'set of single elements': [
    set<number>(),
    fc.record({ f: fc.constantFrom('add', 'remove', 'contains'), value: fc.constant(1) }),
    (name) => (name === 'contains' ? fc.boolean() : fc.option(fc.boolean())),
  ],
  'grow-only set': [
    growOnlySet<number>(),
    fc.oneof(f('read'), fValue('add')),
    (name) => (name === 'read' ? values : fc.constant(null)),
  ],
  'append log': [
    appendLog<number>(),
    fc.oneof(f('read'), fValue('append')),
    (name) => (name === 'read' ? values : fc.constant(null)),
  ],
  counter: [
    counterFrom(1),
    fc.oneof(
      f('read'),
      fc.record({ f: fc.constantFrom('add', 'add-and-get'), amount: fc.integer({ min: -1, max: 3 }) }),
    ),
    (name) => (name === 'add' ? fc.constant(null) : fc.integer({ min: -1, max: 9 })),
  ],
  queue: [
    queue<number>(),
    fc.oneof(f('dequeue'), fValue('enqueue')),
    (name) => (name === 'dequeue' ? fc.option(value) : fc.constant(null)),
  ],
  'unordered queue': [
    unorderedQueue<number>(),
    fc.oneof(f('dequeue'), fValue('enqueue')),
    (name) => (name === 'dequeue' ? fc.option(value) : fc.constant(null)),
  ],
  stack: [
    stack<number>(),
    fc.oneof(f('pop'), fValue('push')),
    (name) => (name === 'pop' ? fc.option(value) : fc.constant(null)),
  ],
  'multi-register': [
    multiRegister<number>(2),
    fc.oneof(
      fc.constant({ f: 'read', keys: ['x', 'y'] }),
      fc.record({ f: fc.constant('write'), values: fc.record({ x: value }) }),
      value.map((written) => ({
        f: 'txn',
        steps: [
          ['r', 'x'],
          ['w', 'x', written],
          ['r', 'y'],
        ],
      })),
    ),
    (name) =>
      name === 'read'
        ? fc.record({ x: value, y: fc.constant(2) })
        : name === 'txn'
          ? value.map((read) => [read, null, 2])
          : fc.constant(null),
  ],
};

describe('refute only reports conflicts that hold regardless of other operations, for a', () => {
  test.each(Object.entries(dataTypes))('%s', (_, [given, input, output]) => {
    const model = given as AnyModel;
    let found = 0;
    fc.assert(
      fc.property(
        histories(input, (invocation) => output((invocation as { f: string }).f)),
        (history) => {
          const operations = history.filter(({ outcome }) => outcome !== 'fail');
          const conflict = model.refute?.(operations);
          if (!conflict) return;
          found++;
          const others = [...operations.keys()].filter((index) => !conflict.includes(index));
          for (let choice = 0; choice < 2 ** others.length; choice++) {
            const some = new Set([...conflict, ...others.filter((_, bit) => (choice >> bit) & 1)]);
            const chosen = operations.filter((_, index) => some.has(index));
            expect(isLinearizable(model, chosen)).toBe(false);
          }
        },
      ),
      { numRuns: RUNS / 3 },
    );
    expect(found).toBeGreaterThan(RUNS / 60);
  });
});

describe('an impossible output', () => {
  const read = { f: 'read' } as const;
  const write = (written: number) => ({ f: 'write', value: written }) as const;
  const cas = (expected: number, written: number) => ({ f: 'cas', expected, value: written }) as const;
  // The same values are written repeatedly, so there are too many orders for the search to finish.
  const hard: Operation[] = Array.from({ length: 60 }, (_, index) =>
    index % 3 === 0
      ? info(write(index % 5), index)
      : ok(cas(index % 5, (index + 2) % 5), true, index, 1_000 + index),
  );

  test.each<[string, Operation, number]>([
    ['a value that was never written', ok(read, 9, 500, 501), 1],
    ['a value of a write that failed', ok(read, 7, 500, 501), 1],
    ['a value that only a later write wrote', ok(read, 8, 500, 501), 1],
    ['a compare-and-set of a value that never existed', ok(cas(9, 1), true, 500, 501), 1],
    ['a value of a compare-and-set that cannot have succeeded', ok(read, 6, 500, 501), 1],
  ])('is reported immediately and without other operations: %s', (_, wrong, count) => {
    const others = [fail(write(7), 1, 2), ok(write(8), null, 600, 601), info(cas(99, 6), 3)];
    const { verdict, partitions } = checkOperations(register<number>(0) as AnyModel, [
      ...hard,
      ...others,
      wrong,
    ]);
    expect(verdict).toBe(false);
    expect(partitions).toMatchObject([{ method: 'impossible-output', configurations: 0 }]);
    const explanation = explain(
      register<number>(0) as AnyModel,
      partitions[0] as (typeof partitions)[number],
    );
    expect(explanation.operations).toHaveLength(count);
    expect(explanation.operations).toContain(wrong);
  });

  test('is reported with the operations that prove that its value had been overwritten', () => {
    const history = [
      ok(write(1), null, 0, 1),
      ok(write(2), null, 2, 3),
      ok(write(2), null, 4, 5),
      ok(read, 1, 6, 7),
    ];
    const { partitions } = checkOperations(register<number>(0) as AnyModel, history);
    const explanation = explain(
      register<number>(0) as AnyModel,
      partitions[0] as (typeof partitions)[number],
    );
    expect(explanation.operations).toEqual([history[1], history[3]]);
    expect(explanation.context).toContain(history[0]);
  });
});
