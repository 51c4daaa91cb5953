import type { Value } from 'splitbrain';
import { isReadStep, type Step } from 'splitbrain/replica';

/** The reason why a transaction gives up by itself. */
export interface Refusal {
  readonly refusal: string;
}

/** A transaction as its application has written it: each step may depend on what was read before. */
export interface Procedure {
  /**
   * Returns the next step; undefined after the last one.
   * @param done steps so far, reads with what they have read
   */
  next(done: readonly Step[]): Step | Refusal | undefined;
  /** Returns the result that the client gets. */
  answer(done: readonly Step[]): Value;
}

/** Balance of an account that was never written. */
const FIRST_BALANCE = 100;

const balanceIn = (step: Step | undefined): number => (step?.[2] ?? FIRST_BALANCE) as number;

/** Returns a transaction that has these steps. */
const fixed = (steps: readonly Step[]): Procedure => ({
  next: ({ length }) => steps[length],
  answer: (done) => done as unknown as Value,
});

/** Returns a transaction whose reads select rows by a condition: an empty list, and not null, if none was ever inserted. */
const selection = (steps: readonly Step[]): Procedure => ({
  ...fixed(steps),
  answer: (done) =>
    done.map((step) => (isReadStep(step) ? [step[0], step[1], step[2] ?? []] : step)) as unknown as Value,
});

/** Returns a transaction that moves money between two accounts, unless there is too little. */
function transfer(value: Value): Procedure {
  const { from, to, amount } = value as {
    readonly from: string;
    readonly to: string;
    readonly amount: number;
  };
  return {
    next(done) {
      const [source, destination] = [balanceIn(done[0]), balanceIn(done[1])];
      if (done.length === 2 && source < amount) return { refusal: `${from} has only ${source}` };
      return [
        ['r', from, null],
        ['r', to, null],
        ['w', from, source - amount],
        ['w', to, destination + amount],
      ][done.length] as Step | undefined;
    },
    answer: () => value,
  };
}

/** Returns a transaction that reads the balances of the accounts that this map names. */
function balances(value: Value): Procedure {
  const accounts = Object.keys(value as object);
  return {
    next: ({ length }) => (length < accounts.length ? ['r', accounts[length] as string, null] : undefined),
    answer: (done) => Object.fromEntries(accounts.map((account, index) => [account, balanceIn(done[index])])),
  };
}

/** Returns whether a register says that its doctor is off call. In the beginning all are on call. */
const isOff = (value: Value | undefined): boolean => typeof value === 'string' && value.startsWith('off');

/**
 * Returns a transaction that reads who is on call, and writes that a doctor leaves only if somebody else stays: a register holds
 * `off` or `on` and something unique. What it does not write is missing from its result.
 */
function shift(steps: readonly Step[]): Procedure {
  const mayFollow = (step: Step, done: readonly Step[]): boolean =>
    isReadStep(step) ||
    !isOff(step[2]) ||
    done.some(([name, key, value]) => name === 'r' && key !== step[1] && !isOff(value));
  return {
    next: (done) => steps.slice(done.length).find((step) => mayFollow(step, done)),
    answer: (done) => done as unknown as Value,
  };
}

/** Returns the procedure that a client calls; undefined if there is none of this name. */
export function procedureOf(type: string, value: Value): Procedure | undefined {
  const steps = value as unknown as readonly Step[];
  switch (type) {
    case 'txn':
      return fixed(steps);
    case 'selection':
      return selection(steps);
    case 'shift':
      return shift(steps);
    case 'transfer':
      return transfer(value);
    case 'multi-read':
      return balances(value);
    default:
      return undefined;
  }
}
