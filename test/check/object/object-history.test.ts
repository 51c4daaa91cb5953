import { checkOperations, describeOperation } from 'porcupine-ts';
import { describe, expect, test } from 'vitest';
import { objectModels } from '../../../src/check/object/models.js';
import { objectHistory } from '../../../src/check/object/object-history.js';
import type { HistoryEvent, Value } from '../../../src/history/event.js';
import { pair } from '../../../src/history/pair.js';

/** A sequential operation, as `[process, f, input, output, key]`. An output of `'?'` is indeterminate. */
type Step = readonly [process: number, f: string, input: Value, output?: Value, key?: string];

function historyOf(steps: readonly Step[]) {
  const events: HistoryEvent[] = [];
  for (const [process, f, input, output = null, key] of steps) {
    const about = { process, f, ...(key !== undefined && { key }) };
    const type = output === '?' ? 'info' : output === '!' ? 'fail' : 'ok';
    events.push({ ...about, index: events.length, type: 'invoke', value: input, time: events.length });
    events.push({
      ...about,
      index: events.length,
      type,
      value: type === 'ok' ? output : null,
      time: events.length,
    });
  }
  return pair(events);
}

function check(model: string, steps: readonly Step[], initial?: Value, nullReads?: 'unknown') {
  const history = objectHistory(historyOf(steps), model, { initial, nullReads });
  return checkOperations(history.model, history.operations).verdict;
}

describe('models accept legal results and reject others', () => {
  test.each<[model: string, accepted: readonly Step[], rejected: readonly Step[]]>([
    [
      'register',
      [
        [0, 'write', 1],
        [1, 'read', null, 1],
      ],
      [
        [0, 'write', 1],
        [1, 'read', null, null],
      ],
    ],
    [
      'register',
      [
        [0, 'read', null, null],
        [0, 'put', 'a'],
        [1, 'get', null, 'a'],
      ],
      [
        [0, 'put', 'a'],
        [1, 'get', null, 'b'],
      ],
    ],
    [
      'register',
      [
        [0, 'write', [1, { b: 2, a: 1 }]],
        [1, 'read', null, [1, { a: 1, b: 2 }]],
      ],
      [
        [0, 'write', [1]],
        [1, 'read', null, [2]],
      ],
    ],
    [
      'cas-register',
      [
        [0, 'write', 1],
        [1, 'cas', [1, 2], [1, 2]],
        [0, 'read', null, 2],
      ],
      [
        [0, 'write', 1],
        [1, 'cas', [3, 2], true],
      ],
    ],
    [
      'cas-register',
      [
        [0, 'write', 1],
        [1, 'cas', [3, 2], false],
        [0, 'read', null, 1],
      ],
      [
        [0, 'write', 1],
        [1, 'cas', [1, 2], false],
      ],
    ],
    [
      'cas-register',
      [
        [0, 'write', 1],
        [1, 'cas', [1, 2], '?'],
        [0, 'read', null, 2],
      ],
      [
        [0, 'write', 1],
        [1, 'cas', [1, 2], '!'],
        [0, 'read', null, 2],
      ],
    ],
    [
      'register',
      [
        [0, 'write', 1, null, 'x'],
        [0, 'write', 2, null, 'y'],
        [1, 'read', null, 1, 'x'],
      ],
      [
        [0, 'write', 1, null, 'x'],
        [0, 'write', 2, null, 'y'],
        [1, 'read', null, 2, 'x'],
      ],
    ],
    [
      'multi-register',
      [
        [
          0,
          'txn',
          [
            ['w', 'x', 1],
            ['write', 2, 5],
          ],
          [
            ['w', 'x', 1],
            ['write', 2, 5],
          ],
        ],
        [
          1,
          'txn',
          [
            ['r', 'x', null],
            ['read', 2, null],
          ],
          [
            ['r', 'x', 1],
            ['read', 2, 5],
          ],
        ],
      ],
      [
        [
          0,
          'txn',
          [
            ['w', 'x', 1],
            ['w', 'y', 5],
          ],
          [],
        ],
        [
          1,
          'txn',
          [
            ['r', 'x', null],
            ['r', 'y', null],
          ],
          [
            ['r', 'x', 1],
            ['r', 'y', null],
          ],
        ],
      ],
    ],
    [
      'multi-counter',
      [
        [
          0,
          'txn',
          [
            ['inc', 'x', 1],
            ['inc', 'y', 2],
          ],
          [
            ['inc', 'x', 1],
            ['inc', 'y', 2],
          ],
        ],
        [
          1,
          'txn',
          [
            ['r', 'x', null],
            ['r', 'y', null],
          ],
          [
            ['r', 'x', 1],
            ['r', 'y', 2],
          ],
        ],
      ],
      [
        [
          0,
          'txn',
          [
            ['inc', 'x', 1],
            ['inc', 'y', 2],
          ],
          [
            ['inc', 'x', 1],
            ['inc', 'y', 2],
          ],
        ],
        [
          1,
          'txn',
          [
            ['r', 'x', null],
            ['r', 'y', null],
          ],
          [
            ['r', 'x', 1],
            ['r', 'y', 0],
          ],
        ],
      ],
    ],
    [
      'multi-register',
      [
        [0, 'write', 1, null, 'x'],
        [0, 'multi-write', { y: 2 }],
        [1, 'multi-read', ['x', 'y'], { x: 1, y: 2 }],
        [1, 'read', null, 2, 'y'],
      ],
      [
        [0, 'write', 1, null, 'x'],
        [1, 'multi-read', ['x', 'y'], { x: null, y: null }],
      ],
    ],
    [
      'key-value',
      [
        [0, 'get', null, '', 'k'],
        [0, 'append', 'a', null, 'k'],
        [1, 'append', 'b', null, 'k'],
        [0, 'get', null, 'ab', 'k'],
        [0, 'delete', null, null, 'k'],
        [0, 'get', null, '', 'k'],
      ],
      [
        [0, 'put', 'a', null, 'k'],
        [1, 'append', 'b', null, 'k'],
        [0, 'get', null, 'ba', 'k'],
      ],
    ],
    [
      'key-value',
      [
        [0, 'get', null, null, 'k'],
        [0, 'cas', [null, 7], true, 'k'],
        [0, 'read', null, 7, 'k'],
      ],
      [
        [0, 'put', 1, null, 'k'],
        [0, 'cas', [2, 7], true, 'k'],
      ],
    ],
    [
      'counter',
      [
        [0, 'add', 2, 2],
        [0, 'increment', null],
        [0, 'dec', 4],
        [1, 'read', null, -1],
      ],
      [
        [0, 'add', 2],
        [1, 'read', null, 3],
      ],
    ],
    [
      'counter',
      [
        [0, 'add-and-get', 2, 2],
        [0, 'add-and-get', 2, 4],
      ],
      [
        [0, 'add-and-get', 2, 2],
        [0, 'add-and-get', 2, 2],
      ],
    ],
    [
      'bank',
      [
        [0, 'initial', { a: 7, b: 3 }, null],
        [0, 'transfer', { from: 'a', to: 'b', amount: 5 }],
        [1, 'read', null, { a: 2, b: 8 }],
      ],
      [
        [0, 'read', null, { a: 7, b: 3 }],
        [0, 'transfer', { from: 'a', to: 'b', amount: 5 }],
        [1, 'read', null, { a: 7, b: 3 }],
      ],
    ],
    [
      'set',
      [
        [0, 'add', 1, 1],
        [0, 'add', 1, false],
        [0, 'contains', 1, true],
        [0, 'remove', 1],
        [0, 'has', 1, false],
      ],
      [
        [0, 'add', 1],
        [0, 'contains', 1, false],
      ],
    ],
    [
      'set',
      [
        [0, 'add', 1, 1],
        [0, 'add', 2],
        [0, 'read', null, [2, 1]],
      ],
      [
        [0, 'add', 1],
        [0, 'add', 2],
        [0, 'read', null, [1]],
      ],
    ],
    [
      'queue',
      [
        [0, 'dequeue', null, null],
        [0, 'enqueue', 1, 1],
        [0, 'enqueue', 2],
        [1, 'dequeue', null, 1],
      ],
      [
        [0, 'enqueue', 1],
        [0, 'enqueue', 2],
        [1, 'dequeue', null, 2],
      ],
    ],
    [
      'unordered-queue',
      [
        [0, 'enqueue', 1],
        [0, 'enqueue', 2],
        [1, 'dequeue', null, 2],
      ],
      [
        [0, 'enqueue', 1],
        [1, 'dequeue', null, null],
      ],
    ],
    [
      'stack',
      [
        [0, 'push', 1],
        [0, 'push', [2]],
        [1, 'pop', null, [2]],
        [1, 'pop', null, 1],
        [1, 'pop', null, null],
      ],
      [
        [0, 'push', 1],
        [0, 'push', 2],
        [1, 'pop', null, 1],
      ],
    ],
    [
      'mutex',
      [
        [0, 'acquire', null],
        [1, 'release', null],
        [1, 'lock', null],
      ],
      [
        [0, 'acquire', null],
        [1, 'acquire', null],
      ],
    ],
    [
      'reentrant-mutex',
      [
        [0, 'acquire', null],
        [0, 'acquire', null],
        [0, 'release', null],
        [0, 'release', null],
        [1, 'acquire', null],
      ],
      [
        [0, 'acquire', null],
        [1, 'release', null],
      ],
    ],
    [
      'fenced-mutex',
      [
        [0, 'acquire', null, 3],
        [0, 'release', null],
        [1, 'acquire', null, { fence: 4 }],
      ],
      [
        [0, 'acquire', null, 3],
        [0, 'unlock', null],
        [1, 'lock', null, 3],
      ],
    ],
    [
      'append-log',
      [
        [0, 'append', 'a', 'a'],
        [1, 'append', 'b', 1],
        [0, 'read', null, ['a', 'b']],
        [0, 'read', 1, ['b']],
      ],
      [
        [0, 'append', 'a'],
        [0, 'append', 'b', 0],
      ],
    ],
    [
      'read-modify-write',
      [
        [0, 'swap', 1, null],
        [1, 'rmw', 2, 1],
        [0, 'read', null, 2],
      ],
      [
        [0, 'swap', 1, null],
        [1, 'swap', 2, null],
      ],
    ],
    [
      'read-modify-write',
      [
        [0, 'cas', [null, 1], true],
        [1, 'cas', [1, 2], '?'],
        [2, 'read', null, 2],
      ],
      [
        [0, 'cas', [null, 1], true],
        [1, 'cas', [null, 2], true],
      ],
    ],
  ])('%s', (model, accepted, rejected) => {
    expect(check(model, accepted)).toBe(true);
    expect(check(model, rejected)).toBe(false);
  });

  test('every model has a test above', () => {
    expect(objectModels.map(({ name }) => name)).toHaveLength(16);
  });
});

describe('an initial value', () => {
  test.each<[model: string, initial: Value, steps: readonly Step[]]>([
    ['register', 7, [[0, 'read', null, 7]]],
    [
      'register',
      0,
      [
        [0, 'read', null, 0, 'x'],
        [0, 'read', null, 0, 'y'],
      ],
    ],
    ['multi-register', 0, [[0, 'txn', [['r', 'x', null]], [['r', 'x', 0]]]]],
    [
      'counter',
      10,
      [
        [0, 'add', 1],
        [0, 'read', null, 11],
      ],
    ],
    ['key-value', 'none', [[0, 'get', null, 'none', 'x']]],
    ['read-modify-write', 1, [[0, 'swap', 2, 1]]],
  ])('%s: %j', (model, initial, steps) => {
    expect(check(model, steps, initial)).toBe(true);
    expect(check(model, steps)).toBe(false);
  });

  test('is rejected if the model takes none', () => {
    expect(() => check('queue', [], 3)).toThrow(
      /The model queue always starts empty.*register, cas-register/,
    );
  });
});

test('a missing key reads as the empty string if a read returns it and it was never written', () => {
  const reads: readonly Step[] = [[0, 'get', null, '', 'k']];
  expect(check('key-value', reads)).toBe(true);
  expect(check('key-value', [...reads, [1, 'put', '', null, 'k']])).toBe(false);
});

test('a read of null is either a value or an unknown result', () => {
  const steps: readonly Step[] = [
    [0, 'read', null, null],
    [0, 'write', 1],
    [0, 'read', null, null],
  ];
  expect(check('register', steps, 0)).toBe(false);
  expect(check('register', steps, 0, 'unknown')).toBe(true);
  expect(objectHistory(historyOf(steps), 'register', { nullReads: 'unknown' }).unknownReads).toBe(2);
  expect(check('register', [...steps, [1, 'read', null, 2]], 0, 'unknown')).toBe(false);
});

test('times are event indexes, even if the recorded times are equal', () => {
  const event = (type: 'invoke' | 'ok', index: number, f: string, value: Value): HistoryEvent => ({
    index,
    process: 0,
    type,
    f,
    value,
    time: 5,
  });
  const history = pair([
    event('invoke', 0, 'write', 1),
    event('ok', 1, 'write', 1),
    event('invoke', 2, 'read', null),
    event('ok', 3, 'read', null),
  ]);
  const { model, operations, sourceOf } = objectHistory(history, 'register');
  expect(operations.map(({ call, return: end }) => [call, end])).toEqual([
    [0, 1],
    [2, 3],
  ]);
  expect(checkOperations(model, operations).verdict).toBe(false);
  expect(operations.map(sourceOf)).toEqual(history.operations);
});

test('inspections and failed operations do not count', () => {
  expect(
    check('register', [
      [0, 'inspect', null, { x: 1 }],
      [0, 'write', 1, '!'],
      [1, 'explode', null, '!'],
      [0, 'read', null, null],
    ]),
  ).toBe(true);
});

test('descriptions of operations include their keys', () => {
  const { model, operations } = objectHistory(historyOf([[0, 'write', 1, null, 'x']]), 'register');
  expect(operations.map((operation) => describeOperation(model, operation))).toEqual(['x: write 1']);
});

describe('errors identify an operation that does not fit', () => {
  test.each<[model: string, steps: readonly Step[], error: RegExp]>([
    [
      'register',
      [
        [0, 'read', null, 1],
        [3, 'increment', 2],
      ],
      /^Line 3, index 2: the operation increment 2 → null of process 3 does not fit: the model register does not support "increment"\. register supports read, write VALUE, cas \[EXPECTED, NEW\]\. Models that support "increment": counter\.$/,
    ],
    [
      'register',
      [[0, 'cas', 3, true]],
      /^Line 1, index 0: the operation cas 3 → true of process 0 does not fit: expected \[EXPECTED, NEW\]/,
    ],
    ['counter', [[0, 'add', 'x']], /expected a number/],
    ['counter', [[0, 'add', '9007199254740993']], /expected a number/],
    ['queue', [[0, 'enqueue', null]], /expected a value other than null/],
    ['key-value', [[0, 'get', null, 'x']], /expected a key/],
    [
      'register',
      [
        [0, 'read', null, 1, 'x'],
        [0, 'read', null, 1],
      ],
      /^Line 3, index 2: .*it has no key, but other operations do/,
    ],
    ['set', [[0, 'read', null, 3]], /^Line 2, index 1: .*expected a list as the result/],
    [
      'set',
      [
        [0, 'remove', 3],
        [0, 'read', null, []],
      ],
      /does not support "remove"/,
    ],
    ['set', [[0, 'contains', 3, null]], /expected true or false/],
    ['append-log', [[0, 'read', 'x', []]], /expected a non-negative position/],
    ['append-log', [[0, 'read', null, 'x']], /expected a list as the result/],
    ['multi-register', [[0, 'txn', [['append', 1, 2]]]], /a list of \[r, KEY, null\] and \[w, KEY, VALUE\]/],
    ['multi-register', [[0, 'read', null, 3]], /a key, or a map of values by key/],
    ['regster', [], /Unknown model "regster"\. Available models: register, cas-register/],
  ])('%s', (model, steps, error) => {
    expect(() => check(model, steps)).toThrow(error);
  });
});

describe('the initial value of an object', () => {
  const firstRead = (...steps: readonly Step[]) => objectHistory(historyOf(steps), 'register').firstRead;

  test('is the result of the first read', () => {
    expect(firstRead([0, 'read', null, 7], [0, 'read', null, 8])).toBe(7);
  });

  test('is unknown if a write may have written that result', () => {
    expect(firstRead([0, 'write', 7], [1, 'read', null, 7])).toBeUndefined();
    expect(firstRead([0, 'cas', [0, 7], '?'], [1, 'read', null, 7])).toBeUndefined();
    expect(firstRead([1, 'read', null, 7], [0, 'write', 7])).toBe(7);
  });
});
