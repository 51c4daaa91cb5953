import { describe, expect, test } from 'vitest';
import {
  dataTypeNamed,
  detectDataType,
  explainUnrecognized,
} from '../../../src/check/data-types/data-types.js';
import { fromLines } from './from-lines.js';

describe('detects', () => {
  test.each<[string, ...string[]]>([
    ['register', '0 write 1', '1 read nil → 1'],
    ['register', '0 write 1 → fail', '1 read nil → 0'],
    ['register', '0 write 1 → fail', '1 read nil → fail'],
    ['register', '0 write [1 2]', '1 read nil → [1 2]'],
    ['register', '0 write [7 1]', '1 read [7 nil] → [7 1]'],
    ['cas-register', '0 write 1', '1 cas [1 2]', '2 read nil → 2'],
    ['cas-register', '0 cas [4 2] → fail', '1 read nil → 4'],
    ['cas-register', '0 put 3', '1 get nil → 3'],
    ['read-modify-write', '0 swap 3 → nil', '1 read nil → 3'],
    ['counter', '0 add 1', '1 read nil → 1'],
    ['counter', '0 add 1 → fail', '1 read nil → 0'],
    ['counter', '0 increment nil', '1 decrement nil', '1 get nil → 0'],
    ['counter', '0 add [7 1]', '1 read [7 nil] → [7 1]'],
    ['set', '0 add 1', '1 read nil → [1]'],
    ['set', '0 add 1 → fail', '1 read nil → #{}'],
    ['set', '0 add [0 0]', '1 read nil → [[0 0]]'],
    ['set', '0 add [0 0]', '1 read [0 nil] → [0 1 2]'],
    ['set', '0 add [7 1]', '1 read [7 nil] → [7 #{1}]'],
    ['membership', '0 add 1', '1 contains 1 → true'],
    ['append-log', '0 append 1', '1 read nil → [1]'],
    ['key-value', '0 append ["x" "a"]', '1 get ["x" nil] → ["x" "a"]'],
    ['queue', '0 enqueue 1', '1 dequeue nil → 1', '1 drain nil → []'],
    ['queue', '0 enqueue 1 → fail', '1 dequeue nil → fail'],
    ['stack', '0 push 1', '1 pop nil → 1'],
    ['bank', '0 transfer {:from 0 :to 1 :amount 5} → fail', '1 read nil → {0 10, 1 10}'],
    ['lock', '0 acquire nil', '0 release nil', '1 acquire nil → fail'],
    ['unique-ids', '0 generate nil → 7'],
    ['unique-ids', '0 generate nil → fail'],
    ['rows', '0 insert 70 → 1', '0 look-up 1 → {:id 1 :row 70}'],
    ['comments', '0 write 1', '1 read nil → #{1}'],
    ['long-fork', '0 write [[:w 0 1]]', '1 read [[:r 0 nil] [:r 1 nil]] → [[:r 0 1] [:r 1 nil]]'],
    ['long-fork', '0 txn [[:w 0 1]]', '1 txn [[:r 0 nil] [:r 1 nil]] → [[:r 0 1] [:r 1 nil]]'],
    ['rw-register', '0 txn [[:w :x 1] [:r :y nil]] → [[:w :x 1] [:r :y nil]]'],
    ['rw-register', '0 txn [[:w :x 1] [:w :y 1]] → fail'],
    ['list-append', '0 txn [[:append :x 1] [:r :y nil]] → [[:append :x 1] [:r :y [3]]]'],
    ['list-append', '0 txn [[:append :x 1]] → fail'],
    ['counter-totals', '0 txn [[:inc :x 1] [:r :x nil]] → [[:inc :x 1] [:r :x 1]]'],
    ['txn-counter', '0 txn [[:inc :x 1]]', '1 txn [[:r :x nil]] → [[:r :x 1]]'],
    ['kafka', '0 send [[:send 4 10]] → [[:send 4 [0 10]]]', '1 poll [[:poll]] → [[:poll {4 [[0 10]]}]]'],
  ])('%s: %s, %s', (name, ...lines) => {
    expect(detectDataType(fromLines(...lines))?.name).toBe(name);
  });
});

describe('does not recognize', () => {
  test.each<[string, ...string[]]>([
    ['Unknown operations: frobnicate.', '0 frobnicate 1', '1 read nil → 1'],
    ['Unknown operations: frobnicate, strong-read.', '0 frobnicate 1', '1 strong-read nil → 1'],
    [
      'The history has only reads, which do not identify a data type. Choose one with --as, such as --as bank.',
      '1 read nil → 7',
    ],
    [
      'No data type has the operations add, read (returning a list with nulls).',
      '0 add 1',
      '1 read nil → [nil 1]',
    ],
    ['No data type has the operations write, read (returning a map).', '0 write 1', '1 read nil → {1 1}'],
    [
      'No data type has the operations write, read (returning a map).',
      '0 write {:x 1}',
      '0 write {:y 2}',
      '1 read nil → {:x 1 :y 2}',
    ],
    [
      'No data type has the operations add, read (returning a list).',
      '0 add [1 2 3]',
      '1 read nil → [1 2 3]',
    ],
    [
      'No data type has the operations append, read (returning a list).',
      '0 append [1 2 3]',
      '1 read nil → [1 2 3]',
    ],
    [
      'Unknown transaction steps: push. Available: r, read, w, write, append, add, remove, inc, send, poll.',
      '0 txn [[:push :x 1] [:r :y nil]] → [[:push :x 1] [:r :y 2]]',
    ],
    [
      'The transactions mix the steps append, w. A history must use only one of: w, append, inc, or add and remove.',
      '0 txn [[:append :x 1] [:w :y 1]] → [[:append :x 1] [:w :y 1]]',
      '1 txn [[:r :y nil]] → [[:r :y 1]]',
    ],
    ['The history has no client operations.'],
  ])('%s', (why, ...lines) => {
    const history = fromLines(...lines);
    expect(detectDataType(history)).toBeUndefined();
    expect(explainUnrecognized(history)).toBe(why);
  });
});

test('an unknown data type is an error that lists the available ones', () => {
  expect(() => dataTypeNamed('banks')).toThrow(/Unknown data type "banks".*register.*bank/);
});

test('a log whose polls return lists of offsets and messages is not mistaken for a queue', () => {
  const history = fromLines('0 send "a" → 0', '1 poll nil → [[0 "a"]]');
  expect(detectDataType(history)).toBeUndefined();
  expect(explainUnrecognized(history)).toContain('"messages"');
});
