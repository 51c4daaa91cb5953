// The stored procedures that clients call. Each step of a procedure can depend on what it has read so far.

import type { Value } from 'splitbrain';
import { isReadStep, type Step } from 'splitbrain/replica';

/** The logic of a transaction. Both methods receive the executed steps, with the values of reads filled in. */
export interface Procedure {
  /** Returns the next step, a reason to roll back, or undefined to commit. */
  next(executed: readonly Step[]): Step | { readonly rollback: string } | undefined;
  /** Returns the result for the client. */
  result(executed: readonly Step[]): Value;
}

/** Balance of an account that has never been written. */
const INITIAL_BALANCE = 100;

const balanceIn = (read: Step | undefined): number => (read?.[2] ?? INITIAL_BALANCE) as number;

const stepsIn = (value: Value) => value as unknown as readonly Step[];

/** Executes a fixed list of steps. */
const txn = (value: Value): Procedure => ({
  next: ({ length }) => stepsIn(value)[length],
  result: (executed) => executed as unknown as Value,
});

/** Executes steps whose reads are predicate reads, which return an empty list instead of null. */
const selection = (value: Value): Procedure => ({
  ...txn(value),
  result: (executed) =>
    executed.map((step) => (isReadStep(step) ? [step[0], step[1], step[2] ?? []] : step)) as unknown as Value,
});

/** Doctors are initially on call. A register holds `on` or `off`, followed by a unique suffix. */
const isOffCall = (value: Value | undefined): boolean => typeof value === 'string' && value.startsWith('off');

/** Takes a doctor off call only if another one is on call. A skipped write is omitted from the result. */
function shift(value: Value): Procedure {
  const isAllowed = (step: Step, executed: readonly Step[]): boolean =>
    isReadStep(step) ||
    !isOffCall(step[2]) ||
    executed.some(([name, key, status]) => name === 'r' && key !== step[1] && !isOffCall(status));
  return {
    ...txn(value),
    next: (executed) =>
      stepsIn(value)
        .slice(executed.length)
        .find((step) => isAllowed(step, executed)),
  };
}

/** Moves money between two accounts, and rolls back if the funds are insufficient. */
function transfer(value: Value): Procedure {
  const { from, to, amount } = value as {
    readonly from: string;
    readonly to: string;
    readonly amount: number;
  };
  return {
    next(executed) {
      const [source, destination] = [balanceIn(executed[0]), balanceIn(executed[1])];
      if (executed.length === 2 && source < amount) return { rollback: `${from} has only ${source}` };
      const steps: readonly Step[] = [
        ['r', from, null],
        ['r', to, null],
        ['w', from, source - amount],
        ['w', to, destination + amount],
      ];
      return steps[executed.length];
    },
    result: () => value,
  };
}

/** Reads the balances of the accounts that are the keys of `value`. */
function balances(value: Value): Procedure {
  const accounts = Object.keys(value as object);
  return {
    next: ({ length }) => (length < accounts.length ? ['r', accounts[length] as string, null] : undefined),
    result: (executed) =>
      Object.fromEntries(accounts.map((account, index) => [account, balanceIn(executed[index])])),
  };
}

/** The procedures by request type. Each takes the value of the request. */
export const procedures = new Map(
  Object.entries({ txn, selection, shift, transfer, 'multi-read': balances }),
);
