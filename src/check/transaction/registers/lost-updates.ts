import type { Transactions } from '../transactions.js';
import { versionsIn } from './versions.js';

/** Returns pairs of transactions that have read the same version of a register and both have replaced it. */
export function lostUpdatesIn(transactions: Transactions): readonly (readonly number[])[] {
  const { by } = transactions;
  // With `onlyUpdates` a version is kept only for readers that wrote the register, too.
  const { first, readers } = versionsIn(transactions, true);
  const found: (readonly number[])[] = [];
  for (let version = 0; version + 1 < first.length; version++) {
    const start = first[version] as number;
    if ((first[version + 1] as number) - start < 2) continue;
    const writer = by[version];
    found.push([...(writer === undefined ? [] : [writer]), ...readers.subarray(start, start + 2)]);
  }
  return found;
}
