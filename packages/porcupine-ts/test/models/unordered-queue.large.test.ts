import fc from 'fast-check';
import { describe } from 'vitest';
import { type QueueInput, unorderedQueue } from '../../src/index.js';
import {
  type DataType,
  fail,
  info,
  ok,
  testRandom,
  testUnique,
  testDescriptions,
  testWritten,
} from './model-tests.js';

const inputs = (max: number) =>
  fc.oneof(
    fc.record({ f: fc.constant('enqueue' as const), value: fc.nat({ max }) }),
    fc.constant({ f: 'dequeue' as const }),
  );

const dataType: DataType<readonly number[], readonly number[], QueueInput<number>, number | null> = {
  model: unorderedQueue<number>(),
  first: [],
  perform(state, input) {
    if (input.f === 'enqueue') return [null, [...state, input.value]];
    const index = Math.floor(state.length / 2);
    return [state[index] ?? null, state.toSpliced(index, 1)];
  },
  input: inputs(3),
  // There are enough values for takes to be informative, but they are not unique, so the search is necessary.
  longInput: inputs(40),
  output: ({ f }) => (f === 'dequeue' ? fc.option(fc.nat({ max: 3 })) : fc.constant(null)),
};

const dequeue = { f: 'dequeue' } as const;
const enqueue = (item: number) => ({ f: 'enqueue', value: item }) as const;

describe('an unordered queue', () => {
  testWritten(dataType.model, {
    accepted: {
      'items in another order': [
        ok(enqueue(1), null, 0, 1),
        ok(enqueue(2), null, 2, 3),
        ok(dequeue, 2, 4, 5),
        ok(dequeue, 1, 6, 7),
      ],
      'equal items': [
        ok(enqueue(1), null, 0, 1),
        ok(enqueue(1), null, 2, 3),
        ok(dequeue, 1, 4, 5),
        ok(dequeue, 1, 6, 7),
      ],
      'an empty result after an unknown dequeue': [
        ok(enqueue(1), null, 0, 1),
        info(dequeue, 2),
        ok(dequeue, null, 5, 6),
      ],
      'an empty result between two items': [
        ok(enqueue(1), null, 0, 1),
        ok(dequeue, 1, 2, 9),
        ok(dequeue, null, 2, 9),
        ok(enqueue(2), null, 3, 9),
      ],
    },
    rejected: {
      'a duplicate item': [ok(enqueue(1), null, 0, 1), ok(dequeue, 1, 2, 3), ok(dequeue, 1, 2, 3)],
      'an empty result while an item is present': [ok(enqueue(1), null, 0, 1), ok(dequeue, null, 2, 3)],
      'an empty result while the queue is never empty': [
        ok(enqueue(1), null, 0, 1),
        ok(dequeue, null, 2, 9),
        ok(enqueue(2), null, 3, 4),
        ok(dequeue, 1, 5, 6),
      ],
      'an empty result after two enqueues and one unknown dequeue': [
        ok(enqueue(1), null, 0, 1),
        ok(enqueue(2), null, 0, 1),
        info(dequeue, 2),
        ok(dequeue, null, 5, 6),
      ],
      'an item before it is enqueued': [ok(dequeue, 1, 0, 1), ok(enqueue(1), null, 2, 3)],
      'an enqueue that failed': [fail(enqueue(1), 0, 1), ok(dequeue, 1, 2, 3)],
    },
  });
  testRandom(dataType);
  testUnique(dataType, 'bag');
  testDescriptions(dataType.model, { 'enqueue 1': info(enqueue(1), 0), 'dequeue → ?': info(dequeue, 0) });
});
