// Models of counters and of a bank.

import { countBelow, indexesWhere, pick } from '../core/arrays.js';
import { jsonText, outputText } from '../core/format.js';
import { addExact, type Integer } from '../core/integer.js';
import { type Model, returnTime, type TimedOperation, UNKNOWN } from '../core/model.js';
import { describeValues, withValue } from './multi-register.js';

/** Operations of a counter. An `add` returns `null`, a `read` the value, and an `add-and-get` the new value. */
export type CounterInput =
  | { readonly f: 'add' | 'add-and-get'; readonly amount: Integer }
  | { readonly f: 'read' };

/** Returns a model of a counter with an initial value. Amounts may be negative. */
export const counterFrom = (initial: Integer): Model<Integer, CounterInput, Integer | null> => ({
  name: 'counter',
  init: () => initial,
  step(state, input, output) {
    const sum = input.f === 'read' ? state : addExact(state, input.amount);
    return input.f === 'add' || output === UNKNOWN || output === sum ? [sum] : [];
  },
  readOnly: ({ f }) => f === 'read',
  refute: (operations) => impossibleSum(Number(initial), operations),
  hash: (state) => state,
  describeOperation(input, output) {
    const result = outputText(output);
    if (input.f === 'read') return `read → ${result}`;
    return input.f === 'add' ? `add ${input.amount}` : `add ${input.amount} → ${result}`;
  },
  describeState: String,
});

/** A model of a counter that starts at 0. */
export const counter = counterFrom(0);

type CounterOperation = TimedOperation<CounterInput, Integer | null>;

/**
 * Finds a value that is out of bounds, even if exactly those concurrent additions took effect that bring the counter
 * closer to it. Finding none proves nothing.
 *
 * @returns the indexes of the completed additions that the proof needs, followed by that of the read
 */
function impossibleSum(
  initial: number,
  operations: readonly CounterOperation[],
): readonly number[] | undefined {
  const amountAt = (index: number): number => amountOf(operations[index] as CounterOperation);
  const adds = indexesWhere(operations, (operation) => amountOf(operation) !== 0);
  // Floating-point sums depend on the order of addition.
  if (!adds.every((add) => Number.isInteger(amountAt(add)))) return undefined;
  const maxSum = adds.reduce((sum, add) => sum + Math.abs(amountAt(add)), 0);
  if (!Number.isSafeInteger(maxSum + Math.abs(initial))) return undefined;
  const byCall = prefixSums(pick(operations, adds), ({ call }) => call);
  const byEnd = prefixSums(pick(operations, adds), returnTime);
  for (const [index, { input, output, outcome, call, return: end }] of operations.entries()) {
    if (outcome !== 'ok' || typeof output !== 'number' || input.f === 'add') continue;
    const sum = output - initial;
    const [gains, losses] = byCall(end as number, true);
    if (sum > gains || sum < losses) return [index];
    const [certainGains, certainLosses] = byEnd(call, false);
    // All additions that returned before the call have taken effect.
    const isTooSmall = sum < certainGains + losses;
    if (!isTooSmall && sum <= gains + certainLosses) continue;
    // Take the largest completed additions until they prove the violation.
    const certain = adds
      .filter((add) => {
        const operation = operations[add] as CounterOperation;
        const isPast = returnTime(operation) < call;
        return isPast && amountOf(operation) > 0 === isTooSmall;
      })
      .sort((a, b) => Math.abs(amountAt(b)) - Math.abs(amountAt(a)) || a - b);
    let missing = isTooSmall ? sum - losses : gains - sum;
    const needed = certain.findIndex((add) => (missing -= Math.abs(amountAt(add))) < 0);
    return [...certain.slice(0, needed + 1), index];
  }
  return undefined;
}

/** Returns NaN for a `bigint` amount, which leaves the history to the search. */
const amountOf = ({ input }: CounterOperation): number =>
  input.f === 'read' ? 0 : typeof input.amount === 'bigint' ? NaN : input.amount;

/** Returns a function that sums the positive and the negative amounts of all additions before a time. */
function prefixSums(
  adds: CounterOperation[],
  timeOf: (operation: CounterOperation) => number,
): (time: number, inclusive: boolean) => [gains: number, losses: number] {
  const times = adds.sort((a, b) => timeOf(a) - timeOf(b) || 0).map(timeOf);
  const gains = new Float64Array(adds.length + 1);
  const losses = new Float64Array(adds.length + 1);
  for (const [index, add] of adds.entries()) {
    gains[index + 1] = (gains[index] as number) + Math.max(0, amountOf(add));
    losses[index + 1] = (losses[index] as number) + Math.min(0, amountOf(add));
  }
  return (time, inclusive) => {
    const count = countBelow(times, time, inclusive);
    return [gains[count] as number, losses[count] as number];
  };
}

/** A step of a transaction, which reads or increments one counter. Amounts may be negative. */
export type CounterStep = readonly ['r', string] | readonly ['inc', string, Integer];

/** A transaction on several counters. */
export interface MultiCounterInput {
  readonly steps: readonly CounterStep[];
}

/** The values of the nonzero counters. */
type Sums = ReadonlyMap<string, Integer>;

/**
 * A model of counters that start at 0 and are accessed atomically. The output has a value for each read step, and
 * null for other steps.
 */
export const multiCounter: Model<Sums, MultiCounterInput, readonly (Integer | null)[]> = {
  name: 'multi-counter',
  init: () => new Map(),
  step(before, { steps }, output) {
    let state = before;
    for (const [index, [kind, key, amount = 0]] of steps.entries()) {
      const sum = addExact(state.get(key) ?? 0, amount);
      if (kind === 'r' && output !== UNKNOWN && output[index] !== sum) return [];
      if (kind === 'inc') state = withValue(state, key, sum, 0);
    }
    return [state];
  },
  readOnly: ({ steps }) => steps.every(([kind]) => kind === 'r'),
  describeOperation: ({ steps }, output) =>
    `txn ${steps.map((step) => step.join(' ')).join(', ')} → ${outputText(output, jsonText)}`,
  describeState: (state) => describeValues(state, 0),
};

/** Operations of a bank. A `transfer` returns `null`, and a `read` returns all balances. */
export type BankInput =
  | { readonly f: 'transfer'; readonly from: string; readonly to: string; readonly amount: Integer }
  | { readonly f: 'read' };

/** Balances by account. Empty accounts may be omitted. */
export type Balances = Readonly<Record<string, Integer>>;

/**
 * A model of transfers between accounts. The state is null until the first read, which determines the initial
 * balances.
 */
export const bank: Model<ReadonlyMap<string, Integer> | null, BankInput, Balances | null> = {
  name: 'bank',
  init: () => null,
  step(state, input, output) {
    if (input.f === 'transfer') return [state && transfer(state, input)];
    if (output === UNKNOWN || output === null) return [state];
    const read = nonzero(output);
    return !state || isSame(state, read) ? [read] : [];
  },
  hash: (state) => (state ? describeBalances(state) : ''),
  describeOperation(input, output) {
    if (input.f === 'transfer') return `transfer ${input.amount} from ${input.from} to ${input.to}`;
    return `read → ${output === UNKNOWN || output === null ? '?' : describeBalances(nonzero(output))}`;
  },
  describeState: (state) => (state ? describeBalances(state) : 'unknown balances'),
};

const nonzero = (balances: Balances): ReadonlyMap<string, Integer> =>
  new Map(Object.entries(balances).filter(([, amount]) => amount !== 0));

function transfer(
  state: ReadonlyMap<string, Integer>,
  { from, to, amount }: Extract<BankInput, { f: 'transfer' }>,
): ReadonlyMap<string, Integer> {
  const debited = withValue(state, from, addExact(state.get(from) ?? 0, -amount), 0);
  return withValue(debited, to, addExact(debited.get(to) ?? 0, amount), 0);
}

const isSame = (a: ReadonlyMap<string, Integer>, b: ReadonlyMap<string, Integer>): boolean =>
  a.size === b.size && [...a].every(([account, amount]) => b.get(account) === amount);

const describeBalances = (state: ReadonlyMap<string, Integer>): string =>
  `{${Array.from(state, ([account, amount]) => `${account}: ${amount}`)
    .sort()
    .join(', ')}}`;
