import { zeros } from '../../../base/int-list.js';
import { memoize } from '../../../base/memoize.js';
import type { Transactions } from '../transactions.js';
import { INITIAL, type ReadsFrom, readsFrom } from './reads-from.js';

/**
 * The versions of all registers with the transactions that read them, in flat arrays. A version has the number of the step that wrote
 * it; the one that a register had at first has the number of all steps plus that of the register.
 */
export interface Versions {
  /** For each read of what others wrote its version, and -1 for all other steps. */
  readonly read: Int32Array;
  /** The same for the first read of each version by each transaction, if nobody may overwrite the version before. */
  readonly kept: Int32Array;
  /** Place in `readers` of the first transaction that has a version `kept`, and at the end the number of all. */
  readonly first: Int32Array;
  /** Transactions that have a version `kept`, in ascending order. */
  readonly readers: Int32Array;
}

const ofAll = memoize((transactions: Transactions) => sortReaders(transactions, false));
const ofUpdates = memoize((transactions: Transactions) => sortReaders(transactions, true));

/**
 * Returns the versions of a history's registers; computed once.
 * @param onlyUpdates true if versions are kept only for those readers that wrote the register, too
 */
export function versionsIn(transactions: Transactions, onlyUpdates = false): Versions {
  return onlyUpdates ? ofUpdates(transactions) : ofAll(transactions);
}

function sortReaders(transactions: Transactions, onlyUpdates: boolean): Versions {
  const { by, firstStep, names, object, values } = transactions;
  const steps = values.length;
  const found = readsFrom(transactions);
  const read = zeros(steps).fill(-1);
  const kept = zeros(steps).fill(-1);
  const lastWrite = zeros(names.length).fill(-1);
  const lastReader = zeros(steps + names.length).fill(-1);
  const first = zeros(steps + names.length + 1);
  for (let one = 0; one + 1 < firstStep.length; one++) {
    const [start, end] = [firstStep[one] as number, firstStep[one + 1] as number];
    for (let step = start; onlyUpdates && step < end; step++) {
      if (found.isLast[step] === 1) lastWrite[object[step] as number] = step;
    }
    for (let step = start; step < end; step++) {
      const version = versionRead(transactions, found, step);
      read[step] = version;
      if (version < 0 || lastReader[version] === one) continue;
      lastReader[version] = one;
      if (onlyUpdates && (lastWrite[object[step] as number] as number) < start) continue;
      kept[step] = version;
      (first[version + 1] as number)++;
    }
  }
  for (let version = 0; version + 1 < first.length; version++) {
    (first[version + 1] as number) += first[version] as number;
  }
  const readers = zeros(first.at(-1) as number);
  const next = first.slice();
  for (let step = 0; step < steps; step++) {
    const version = kept[step] as number;
    if (version >= 0) readers[(next[version] as number)++] = by[step] as number;
  }
  return { read, kept, first, readers };
}

/** Returns the version that a step read, or -1 if it says nothing about the order of transactions. */
function versionRead(
  { by, firstStep, object, operations, values }: Transactions,
  { source, isLast }: ReadsFrom,
  step: number,
): number {
  const from = source[step] as number;
  const one = object[step] as number;
  if (from === INITIAL) return values.length + one;
  if (from < 0) return -1;
  const writer = by[from] as number;
  if (writer === by[step] || operations[writer]?.type === 'fail') return -1;
  // Other transactions see only the last value, or should.
  let last = from;
  const end = firstStep[writer + 1] as number;
  while (last < end && !(isLast[last] === 1 && object[last] === one)) last++;
  return last;
}
