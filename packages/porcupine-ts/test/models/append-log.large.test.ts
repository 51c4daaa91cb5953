import fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { appendLog, type AppendLogInput, checkOperations } from '../../src/index.js';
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

type LogOutput = readonly number[] | number | null;

const value = fc.nat({ max: 3 });

const dataType: DataType<readonly number[], readonly number[], AppendLogInput<number>, LogOutput> = {
  model: appendLog<number>(),
  first: [],
  // For odd entries the log does not return positions.
  perform: (state, input) =>
    input.f === 'append'
      ? [input.value % 2 ? null : state.length, [...state, input.value]]
      : [state.slice(input.from ?? 0), state],
  input: fc.oneof(
    fc.record({ f: fc.constant('append' as const), value }),
    fc.constant({ f: 'read' as const }),
    fc.record({ f: fc.constant('read' as const), from: fc.nat({ max: 1 }) }),
  ),
  output: ({ f }) => (f === 'read' ? fc.array(value, { maxLength: 3 }) : fc.option(fc.nat({ max: 3 }))),
};

/** Without positions, which could depend on unobserved entries. */
const unanswered: typeof dataType = {
  ...dataType,
  perform: (state, input) => (input.f === 'append' ? [null, [...state, input.value]] : [state, state]),
  input: fc.oneof(
    fc.record({ f: fc.constant('append' as const), value }),
    fc.constant({ f: 'read' as const }),
  ),
  output: ({ f }) => (f === 'read' ? fc.array(value, { maxLength: 3 }) : fc.constant(null)),
};

const read = { f: 'read' } as const;
const readFrom = (from: number) => ({ f: 'read', from }) as const;
const append = (entry: number) => ({ f: 'append', value: entry }) as const;

describe('an append log', () => {
  testWritten(dataType.model, {
    accepted: {
      'entries in the order of their positions': [
        ok(append(1), 1, 0, 9),
        ok(append(2), 0, 0, 9),
        ok(read, [2, 1], 10, 11),
      ],
      'a prefix while an append is pending': [
        ok(append(1), null, 0, 1),
        ok(append(2), null, 2, 9),
        ok(read, [1], 3, 4),
        ok(read, [1, 2], 5, 6),
      ],
      'an unknown append that took a position': [info(append(1), 0), ok(append(2), 1, 5, 6)],
      'a read from an offset': [
        ok(append(1), 0, 0, 1),
        ok(append(2), 1, 2, 3),
        ok(readFrom(1), [2], 4, 5),
        ok(readFrom(7), [], 6, 7),
      ],
    },
    rejected: {
      'a lost entry': [ok(append(1), null, 0, 1), ok(read, [], 2, 3)],
      'inconsistent orders': [
        ok(append(1), null, 0, 9),
        ok(append(2), null, 0, 9),
        ok(read, [1, 2], 10, 11),
        ok(read, [2, 1], 12, 13),
      ],
      'an order that contradicts real time': [
        ok(append(1), null, 0, 1),
        ok(append(2), null, 2, 3),
        ok(read, [2, 1], 4, 5),
      ],
      'a position taken twice': [ok(append(1), 0, 0, 9), ok(append(2), 0, 0, 9)],
      'a duplicate entry': [info(append(1), 0), ok(read, [1, 1], 2, 3)],
      'a position that contradicts a read': [
        ok(append(1), 1, 0, 9),
        ok(append(2), null, 0, 9),
        ok(read, [1, 2], 10, 11),
      ],
      'a gap that no append can have filled': [ok(append(1), 1, 0, 1), info(append(2), 5)],
      'an append that failed': [fail(append(1), 0, 1), ok(read, [1], 2, 3)],
    },
  });
  testRandom(dataType);
  testUnique(dataType, 'log-order');
  testDescriptions(dataType.model, {
    'append 4 → 2': ok(append(4), 2, 0, 1),
    'append 4': ok(append(4), null, 0, 1),
    'read → [4]': ok(read, [4], 0, 1),
    'read from 3 → ?': info(readFrom(3), 0),
  });

  describe('that does not return positions', () => {
    testRandom(unanswered);

    test('ignores unobserved appends', () => {
      const unknown = Array.from({ length: 1_000 }, (_, index) => info(append(index + 10), index));
      // Appended twice, so that the search is necessary.
      const appends = [ok(append(1), null, 5, 6), ok(append(1), null, 7, 8)];
      const history = [...unknown, ...appends, ok(read, [1, 1], 9, 10)];
      const { verdict, partitions } = checkOperations<readonly number[], AppendLogInput<number>, LogOutput>(
        dataType.model,
        history,
      );
      expect(verdict).toBe(true);
      expect(partitions[0]?.configurations).toBeLessThan(10);
    });
  });
});
