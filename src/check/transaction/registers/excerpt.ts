import type { Transactions } from '../transactions.js';
import { INITIAL, readsFrom } from './reads-from.js';

/** A read of a version of a register. */
export interface Reading {
  /** Member that read it. */
  readonly by: number;
  readonly step: number;
}

/** A version of a register. */
export interface Version {
  /** Member that wrote it; -1 for the version that the register had at first. */
  readonly by: number;
  /** Step that wrote it, or -1. */
  readonly step: number;
  /** Reads of it by other members. */
  readonly readings: readonly Reading[];
}

/**
 * Some transactions of a history with what they read from each other, as if there had been no others. Transactions are known by their
 * places among the members here.
 */
export interface Excerpt {
  readonly transactions: Transactions;
  /** Numbers of those transactions that took effect, ascending. */
  readonly members: readonly number[];
  /** Versions of each register that some member wrote; the initial one comes first, the others in no order. */
  readonly registers: readonly (readonly Version[])[];
}

/** Returns an excerpt of a history. Transactions of unknown outcome are left out, unless another one of these read from them. */
export function excerptOf(transactions: Transactions, numbers: readonly number[]): Excerpt {
  const { by, firstStep, object, operations } = transactions;
  const { source, isLast } = readsFrom(transactions);
  const given = new Set(numbers);
  const readFrom = new Set<number>();
  /** Calls back for each read of a value that one of these transactions had written, or nobody. */
  const forReads = (found: (step: number, from: number) => void): void => {
    for (const number of numbers) {
      if (operations[number]?.type !== 'ok') continue;
      for (let step = firstStep[number] as number; step < (firstStep[number + 1] as number); step++) {
        const from = source[step] as number;
        if (from === INITIAL) found(step, -1);
        if (from < 0) continue;
        const writer = by[from] as number;
        if (writer !== number && given.has(writer) && operations[writer]?.type !== 'fail')
          found(step, writer);
      }
    }
  };
  forReads((_, writer) => readFrom.add(writer));
  const members = numbers
    .filter((number) => operations[number]?.type === 'ok' || readFrom.has(number))
    .sort((a, b) => a - b);
  const placeOf = new Map(members.map((member, place) => [member, place]));
  const registers = new Map<number, Map<number, { by: number; step: number; readings: Reading[] }>>();
  for (const [place, one] of members.entries()) {
    for (let step = firstStep[one] as number; step < (firstStep[one + 1] as number); step++) {
      if (isLast[step] !== 1) continue;
      const name = object[step] as number;
      let versions = registers.get(name);
      if (!versions) registers.set(name, (versions = new Map([[-1, { by: -1, step: -1, readings: [] }]])));
      versions.set(one, { by: place, step, readings: [] });
    }
  }
  forReads((step, writer) => {
    const reading = { by: placeOf.get(by[step] as number) as number, step };
    registers
      .get(object[step] as number)
      ?.get(writer)
      ?.readings.push(reading);
  });
  return { transactions, members, registers: Array.from(registers.values(), (one) => [...one.values()]) };
}
