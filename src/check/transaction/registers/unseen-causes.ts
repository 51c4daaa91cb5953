import type { Graph } from '../../../base/graph.js';
import { zeros } from '../../../base/int-list.js';
import type { Transactions } from '../transactions.js';
import { readsFrom } from './reads-from.js';
import { timelineOf } from './timeline.js';
import type { Unseen } from './unseen-writes.js';
import type { Versions } from './versions.js';

/** Maximum number of integers in a table. */
const LARGEST_TABLE = 2 ** 25;

/**
 * Finds reads that miss a write of a transaction that is one of their causes. For each transaction it counts how many of each session are
 * causes, as in AWDIT (Møldrup and Pavlogiannis, PLDI 2025), for some sessions at a time.
 * @param causes graph in which each transaction, and perhaps other nodes after them, leads to what it causes
 * @param sorted nodes of the graph, causes first
 * @param largestTable maximum number of integers in a table, which decides how many sessions are counted at a time
 */
export function forUnseenCauses(
  transactions: Transactions,
  { read }: Versions,
  causes: Graph,
  sorted: Int32Array,
  found: Unseen,
  largestTable = LARGEST_TABLE,
): void {
  const { by, firstStep, names, object, operations } = transactions;
  const { isCommitted, isLast } = readsFrom(transactions);
  const { last, target, previous } = causes.arrays;
  /** For each transaction its session, and its place there from 1. */
  const session = zeros(operations.length).fill(-1);
  const place = zeros(operations.length);
  let sessions = 0;
  for (const [one, earlier] of timelineOf(transactions).previous.entries()) {
    if (isCommitted[one] === 0) continue;
    session[one] = earlier < 0 ? sessions++ : (session[earlier] as number);
    place[one] = earlier < 0 ? 1 : (place[earlier] as number) + 1;
  }
  const most = Math.max(1, Math.floor(largestTable / Math.max(causes.size, names.length)));
  /** For each write the one before it in the same session to the same register. */
  const before = zeros(read.length);
  for (let first = 0; first < sessions; first += most) {
    const width = Math.min(most, sessions - first);
    const known = zeros(causes.size * width);
    const latest = zeros(names.length * width).fill(-1);
    for (const node of sorted) {
      const row = node * width;
      if (node < operations.length && isCommitted[node] === 1) {
        const [start, end] = [firstStep[node] as number, firstStep[node + 1] as number];
        for (let step = start; step < end; step++) {
          const version = read[step] as number;
          if (version < 0) continue;
          const writer = by[version] ?? -1;
          const column = (object[step] as number) * width;
          for (let one = 0; one < width; one++) {
            const count = known[row + one] as number;
            let write = latest[column + one] as number;
            while (write >= 0 && (place[by[write] as number] as number) > count)
              write = before[write] as number;
            if (write < 0 || write === version) continue;
            const other = by[write] as number;
            // If the version that was read depends on this write, their order is known already.
            if (writer < 0 || (known[writer * width + one] as number) < (place[other] as number))
              found(other, step);
          }
        }
        const own = (session[node] as number) - first;
        if (own >= 0 && own < width) {
          for (let step = start; step < end; step++) {
            if (isLast[step] === 0) continue;
            const cell = (object[step] as number) * width + own;
            before[step] = latest[cell] as number;
            latest[cell] = step;
          }
          known[row + own] = place[node] as number;
        }
      }
      for (let edge = last[node] as number; edge >= 0; edge = previous[edge] as number) {
        const other = (target[edge] as number) * width;
        for (let one = 0; one < width; one++) {
          if ((known[row + one] as number) > (known[other + one] as number))
            known[other + one] = known[row + one] as number;
        }
      }
    }
  }
}
