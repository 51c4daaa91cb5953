import { lowerBound } from '../../base/binary-search.js';
import type { Transactions } from './transactions.js';

interface Line {
  readonly members: number[];
  /** For each member its end: the transactions that come later have a beginning after it. */
  readonly ends: number[];
  /** For each member the largest rank up to there. */
  readonly highest: number[];
}

/** Transactions that came one after the other: in the order in which they ended, or in that of their session. */
export class Lines {
  readonly #lines = new Map<number, Line>();
  readonly #lineOf: (transaction: number) => number;
  readonly #beginOf: (transaction: number) => number;

  /**
   * @param members numbers of the transactions, ascending
   * @param rankOf returns a number that grows with every dependency
   */
  constructor(
    { operations }: Transactions,
    members: Int32Array,
    order: 'session' | 'time',
    rankOf: (transaction: number) => number,
  ) {
    const isTime = order === 'time';
    const endOf = (one: number): number => (isTime ? (operations[one]?.completedIndex ?? Infinity) : one);
    this.#beginOf = (one) => (isTime ? (operations[one]?.index ?? 0) : one);
    this.#lineOf = (one) => (isTime ? 0 : (operations[one]?.process ?? 0));
    const ended = [...members].filter((one) => endOf(one) < Infinity && operations[one]?.type !== 'fail');
    if (isTime) ended.sort((a, b) => endOf(a) - endOf(b));
    for (const one of ended) {
      let line = this.#lines.get(this.#lineOf(one));
      if (!line) this.#lines.set(this.#lineOf(one), (line = { members: [], ends: [], highest: [] }));
      line.members.push(one);
      line.ends.push(endOf(one));
      line.highest.push(Math.max(rankOf(one), line.highest.at(-1) ?? 0));
    }
  }

  /**
   * Returns the transactions that came before one, the latest first, as far as they can have at least this rank.
   * @param covered for each line the number of members that were returned before, and are left out
   */
  *before(transaction: number, least: number, covered: Map<number, number>): Iterable<number> {
    const name = this.#lineOf(transaction);
    const line = this.#lines.get(name);
    if (!line) return;
    const begin = this.#beginOf(transaction);
    const end = lowerBound(line.ends, begin);
    const from = covered.get(name) ?? 0;
    covered.set(name, Math.max(from, end));
    for (let i = end - 1; i >= from && (line.highest[i] as number) >= least; i--)
      yield line.members[i] as number;
  }
}
