import { zeros } from '../../../base/int-list.js';
import type { Value } from '../../../history/event.js';
import type { OddRead } from '../judgement.js';
import { identityOf, stepsOf, type Transactions, WRITE } from '../transactions.js';
import { INITIAL, NOBODY, readsFrom, SEVERAL } from './reads-from.js';

/** Returns odd reads of registers: of failed transactions, intermediate values, values nobody wrote, internal inconsistencies. */
export function oddReadsOfRegisters(transactions: Transactions): readonly OddRead[] {
  const { by, does, firstStep, names, object, operations, values } = transactions;
  const { source, isLast } = readsFrom(transactions);
  const found: OddRead[] = [];
  /** For each object the latest step that read it. */
  const latest = zeros(names.length).fill(-1);
  /** For each object the latest step that wrote it. */
  const written = zeros(names.length).fill(-1);
  for (let step = 0; step < values.length; step++) {
    const from = source[step] as number;
    const one = object[step] as number;
    if (does[step] === WRITE) written[one] = step;
    if (from < SEVERAL) continue;
    const reader = by[step] as number;
    const start = firstStep[reader] as number;
    const [before, ownWrite] = [latest[one] as number, written[one] as number];
    latest[one] = step;
    const value = values[step] as Value;
    if (ownWrite >= start && isSame(value, values[ownWrite] as Value)) continue;
    const isOwn = from >= 0 && by[from] === reader;
    const isWrittenEarlier = (): boolean =>
      stepsOf(transactions, reader).some(
        (own) =>
          own < step && does[own] === WRITE && object[own] === one && isSame(value, values[own] as Value),
      );
    if (from === NOBODY) found.push({ kind: 'garbage-read', step, value });
    else if (from >= 0 && operations[by[from] as number]?.type === 'fail') {
      found.push({ kind: 'aborted-read', step, other: from, value });
    } else if (from > INITIAL && !isOwn && isLast[from] === 0) {
      found.push({ kind: 'intermediate-read', step, other: from, value });
    } else if (isOwn && !isWrittenEarlier()) found.push({ kind: 'future-read', step, other: from, value });
    else if (ownWrite >= start) {
      const isOverwritten = from !== INITIAL && !isOwn;
      const kind = 'internal-inconsistency';
      found.push({ kind, step, other: ownWrite, value, ...(isOverwritten && { isOverwritten }) });
    } else if (before >= start && !isSame(value, values[before] as Value)) {
      found.push({ kind: 'non-repeatable-read', step, other: before, value });
    }
  }
  return found;
}

const isSame = (one: Value, other: Value): boolean =>
  one === other || (typeof one === 'object' && identityOf(one) === identityOf(other));
