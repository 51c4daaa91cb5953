import type { Operation } from '../../history/operation.js';
import { type Dependencies, PASSES, PRECEDES } from './dependencies.js';
import type { Transactions } from './transactions.js';

/** Additional order that transactions must follow: none, that of their session, or real time. */
export const orders = ['none', 'session', 'time'] as const;

export type Order = (typeof orders)[number];

/**
 * Adds the order in which transactions ran.
 * @param members numbers of the transactions, ascending
 * @param nodeOf returns the node of a transaction
 */
export function addOrder(
  dependencies: Dependencies,
  { operations }: Transactions,
  members: Int32Array,
  order: Order,
  nodeOf = (transaction: number): number => transaction,
): void {
  const operationOf = (one: number): Operation => operations[one] as Operation;
  const took = members.filter((member) => operationOf(member).type !== 'fail');
  if (order === 'session') addSessions(dependencies, took, operationOf, nodeOf);
  if (order === 'time') addTime(dependencies, took, operationOf, nodeOf);
}

/** Adds a node before each transaction, to which the earlier ones of its session lead. */
function addSessions(
  dependencies: Dependencies,
  members: Int32Array,
  operationOf: (transaction: number) => Operation,
  nodeOf: (transaction: number) => number,
): void {
  const last = new Map<number, { readonly one: number; readonly node: number | undefined }>();
  for (const member of members) {
    const { process } = operationOf(member);
    const before = last.get(process);
    const node = before && dependencies.addNode();
    if (before && node !== undefined) {
      dependencies.add(nodeOf(before.one), node, PRECEDES);
      if (before.node !== undefined) dependencies.add(before.node, node, PASSES);
      dependencies.add(node, nodeOf(member), PASSES);
    }
    last.set(process, { one: member, node });
  }
}

/** Adds a node for each moment at which a transaction begins after others have ended; the ended ones lead to it. */
function addTime(
  dependencies: Dependencies,
  members: Int32Array,
  operationOf: (transaction: number) => Operation,
  nodeOf: (transaction: number) => number,
): void {
  const ended = byEnd(members, operationOf);
  let index = 0;
  let moment: number | undefined;
  for (const member of members) {
    const begin = operationOf(member).index;
    const isLater = (): boolean =>
      index < ended.length && operationOf(ended[index] as number).completedIndex < begin;
    if (isLater()) {
      const next = dependencies.addNode();
      if (moment !== undefined) dependencies.add(moment, next, PASSES);
      for (; isLater(); index++) dependencies.add(nodeOf(ended[index] as number), next, PRECEDES);
      moment = next;
    }
    if (moment !== undefined) dependencies.add(moment, nodeOf(member), PASSES);
  }
}

/** Returns the transactions that were answered, in the order of their ends. */
function byEnd(members: Int32Array, operationOf: (transaction: number) => Operation): Int32Array {
  const answered = members.filter((member) => operationOf(member).type === 'ok');
  // Numbers are sorted much faster than by a function: an end and a place in one number.
  const { length } = answered;
  const ends = new Float64Array(length)
    .map((_, index) => operationOf(answered[index] as number).completedIndex * length + index)
    .sort();
  return answered.map((_, index) => answered[(ends[index] as number) % length] as number);
}
