import type { Value } from '../../src/history/event.js';
import type { History, Operation } from '../../src/history/operation.js';

type Txn = readonly [process: number, ...steps: readonly Value[]];

const upTo = (length: number): number[] => Array.from({ length }, (_, index) => index);

/** Returns transactions that each read one key and write the next, wrapping around at the end. */
const ring = (length: number, write: string, result: Value): readonly Txn[] =>
  upTo(length).map((key) => [key % 7, ['r', key, result], [write, (key + 1) % length, 1]]);

/** One client appends to a list repeatedly. Its last transaction misses another write made by its first. */
const chain = (length: number): readonly Txn[] => [
  ...upTo(length).map((index): Txn => [
    0,
    ['append', 'chain', index],
    index === length - 1 ? ['r', 0, []] : ['append', index, 0],
  ]),
  [1, ['r', 'chain', upTo(length)]],
];

/** Histories whose shortest dependency cycle includes every transaction, by edge type. */
export const longCycles = {
  'ww on one list': chain,
  'ww on one list, with stale readers': (length) => [
    ...chain(length),
    ...upTo(length - 1).flatMap((key): Txn[] =>
      key === 0
        ? []
        : [
            [2, ['append', key, 1]],
            [2, ['r', key, [0, 1]], ['r', 'chain', []]],
          ],
    ),
  ],
  'ww on many lists': (length) => [
    ...upTo(length).map((key): Txn => [key % 7, ['append', key, 2], ['append', (key + 1) % length, 1]]),
    ...upTo(length).map((key): Txn => [7, ['r', key, [1, 2]]]),
  ],
  'wr on lists': (length) => ring(length, 'append', [1]),
  'rw on lists': (length) => ring(length, 'append', []),
  'wr on registers': (length) => ring(length, 'w', 1),
  'rw on registers': (length) => ring(length, 'w', null),
  'wr on one register': (length) =>
    upTo(length).map((index): Txn => [
      0,
      ['r', 'chain', index === 0 ? null : index],
      ['w', 'chain', index + 1],
      index === length - 1 ? ['r', 0, null] : ['w', index, 1],
    ]),
} satisfies Record<string, (length: number) => readonly Txn[]>;

/** Returns a history with a cycle of `length` transactions, which run one after the other. */
export function longCycleHistory(shape: keyof typeof longCycles, length: number): History {
  const operations = longCycles[shape](length).map(([process, ...steps], position): Operation => {
    const [index, end] = [2 * position, 2 * position + 1];
    const times = { invokedAt: index, completedAt: end, endedAt: end };
    return {
      index,
      completedIndex: end,
      process,
      f: 'txn',
      type: 'ok',
      input: steps,
      output: steps,
      ...times,
    };
  });
  return { operations, faults: [], endedAt: 2 * operations.length, events: 2 * operations.length };
}
