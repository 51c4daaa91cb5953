import { stream } from '../../src/base/random.js';
import type { History, Operation } from '../../src/history/operation.js';
import { closedLoop } from './closed-loop.js';

/** The parameters of a list-append history. */
export interface ListShape {
  readonly seed: string;
  readonly transactions: number;
  readonly clients: number;
  /** Number of lists in use at a time. */
  readonly lists: number;
  /** Number of elements after which a list is replaced by a new one. */
  readonly longest: number;
  /** Maximum number of steps of a transaction. */
  readonly steps: number;
}

type Step = [name: 'r' | 'append', list: number, value: number | readonly number[]];

/** Returns a strictly serializable list-append history. */
export function listHistory({ seed, transactions, clients, lists, longest, steps }: ListShape): History {
  const { unit } = stream(seed, 'lists');
  /** Lists in use, with their elements. */
  const active = Array.from({ length: lists }, (_, list) => ({ list, elements: [] as number[] }));
  let newest = lists;
  const step = (): Step => {
    const slot = Math.floor(lists * unit());
    const { list, elements } = active[slot] as (typeof active)[number];
    if (unit() < 0.5) return ['r', list, [...elements]];
    const element = elements.push(elements.length + 1);
    if (element === longest) active[slot] = { list: newest++, elements: [] };
    return ['append', list, element];
  };
  const done = closedLoop<number, Step[]>(
    { seed, operations: transactions, clients },
    {
      call: (client) => client,
      apply: () => Array.from({ length: 1 + Math.floor(steps * unit()) }, step),
    },
  );
  const operations = done.map(({ input: process, output, call: index, return: end }): Operation => {
    const completedIndex = end as number;
    return {
      index,
      process,
      f: 'txn',
      input: null,
      output: output as Step[],
      type: 'ok',
      invokedAt: index,
      completedAt: completedIndex,
      completedIndex,
      endedAt: completedIndex,
    };
  });
  return { operations, faults: [], endedAt: 2 * transactions, events: 2 * transactions };
}
