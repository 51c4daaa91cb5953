import { expect, test } from 'vitest';
import { check } from '../../../src/check/pipeline/pipeline.js';
import { fromLines } from '../data-types/from-lines.js';

const readsList = '1 txn [[:r :x nil]] → [[:r :x [2]]]';
const polls = '1 poll [[:poll]] → [[:poll {4 [[0 2]]}]]';

test.each([
  ['another element', ['altered-write'], '0 txn [[:append :x 1]] → [[:append :x 2]]', readsList],
  ['another key', ['altered-write'], '0 txn [[:append :y 2]] → [[:append :x 2]]', readsList],
  [
    'another value',
    ['altered-write'],
    '0 txn [[:w :x 1]] → [[:w :x 2]]',
    '1 txn [[:r :x nil]] → [[:r :x 2]]',
  ],
  ['another message', ['altered-write'], '0 send [[:send 4 1]] → [[:send 4 [0 2]]]', polls],
  ['a send missing', ['altered-write'], '0 send [[:send 4 2] [:send 4 3]] → [[:send 4 [0 2]]]', polls],
  [
    'another message and no poll',
    ['altered-write'],
    '0 txn [[:poll] [:send 4 1]] → [[:send 4 [0 2]]]',
    polls,
  ],
  ['an element that was left open', [], '0 txn [[:append :x nil]] → [[:append :x 2]]', readsList],
  ['the message and its offset', [], '0 send [[:send 4 2]] → [[:send 4 [0 2]]]', polls],
])('a response with %s has the causes %j', (_, kinds, ...lines) => {
  expect(check(fromLines(...lines)).causes.map(({ kind }) => kind)).toEqual(kinds);
});
