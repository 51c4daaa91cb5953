import type { Whole } from './whole.js';
import type { CounterInput } from './inputs.js';
import type { TimedOperation } from './operation.js';

type CounterOperation = TimedOperation<CounterInput, Whole | null>;

/**
 * Finds a sum that a counter cannot have reached: it is too great or too small even if, of all adds that may have taken
 * effect by then, only those did that help. Finding none proves nothing.
 *
 * @returns the position of the answer, and those of the adds that had certainly taken effect, if they are part of the
 *   proof
 */
export function impossibleSum(
  initial: number,
  operations: readonly CounterOperation[],
): readonly number[] | undefined {
  const amountAt = (index: number): number => amountOf(operations[index] as CounterOperation);
  const adds = [...operations.keys()].filter((at) => amountAt(at) !== 0);
  // Sums of other numbers depend on the order of addition.
  if (!adds.every((at) => Number.isInteger(amountAt(at)))) return undefined;
  const most = adds.reduce((sum, at) => sum + Math.abs(amountAt(at)), 0);
  if (!Number.isSafeInteger(most + Math.abs(initial))) return undefined;
  const byCall = new Sums(operations, adds, ({ call }) => call);
  const byEnd = new Sums(operations, adds, ({ outcome, return: end }) =>
    outcome === 'ok' ? (end as number) : Infinity,
  );
  for (const [index, { input, output, outcome, call, return: end }] of operations.entries()) {
    if (outcome !== 'ok' || typeof output !== 'number' || input.f === 'add') continue;
    const sum = output - initial;
    const [gains, losses] = byCall.until(end as number, true);
    if (sum > gains || sum < losses) return [index];
    const [certainGains, certainLosses] = byEnd.until(call, false);
    // All adds that had returned before it was called have taken effect.
    const isTooSmall = sum < certainGains + losses;
    if (!isTooSmall && sum <= gains + certainLosses) continue;
    // The greatest adds that had certainly taken effect, as many as are necessary.
    const certain = adds
      .filter((add) => {
        const operation = operations[add] as CounterOperation;
        const isPast = operation.outcome === 'ok' && (operation.return as number) < call;
        return isPast && amountOf(operation) > 0 === isTooSmall;
      })
      .sort((a, b) => Math.abs(amountAt(b)) - Math.abs(amountAt(a)) || a - b);
    let missing = isTooSmall ? sum - losses : gains - sum;
    const needed = certain.findIndex((add) => (missing -= Math.abs(amountAt(add))) < 0);
    return [...certain.slice(0, needed + 1), index];
  }
  return undefined;
}

/** Returns an operation's amount; NaN if a double cannot hold it. Such sums are left to the search. */
const amountOf = ({ input }: CounterOperation): number =>
  input.f === 'read' ? 0 : typeof input.amount === 'bigint' ? NaN : input.amount;

/** Sums of the amounts above and below 0 of all adds up to a moment. */
class Sums {
  readonly #times: Float64Array;
  readonly #gains: Float64Array;
  readonly #losses: Float64Array;

  constructor(
    operations: readonly CounterOperation[],
    adds: readonly number[],
    timeOf: (operation: CounterOperation) => number,
  ) {
    const at = (position: number) => operations[position] as CounterOperation;
    const sorted = [...adds].sort((a, b) => timeOf(at(a)) - timeOf(at(b)) || a - b);
    this.#times = Float64Array.from(sorted, (position) => timeOf(at(position)));
    this.#gains = new Float64Array(sorted.length + 1);
    this.#losses = new Float64Array(sorted.length + 1);
    for (const [place, position] of sorted.entries()) {
      const amount = amountOf(at(position));
      this.#gains[place + 1] = (this.#gains[place] as number) + Math.max(0, amount);
      this.#losses[place + 1] = (this.#losses[place] as number) + Math.min(0, amount);
    }
  }

  /** @param isIncluded true if adds at the moment itself count */
  until(moment: number, isIncluded: boolean): [gains: number, losses: number] {
    let [low, high] = [0, this.#times.length];
    while (low < high) {
      const middle = (low + high) >>> 1;
      const time = this.#times[middle] as number;
      if (time < moment || (isIncluded && time === moment)) low = middle + 1;
      else high = middle;
    }
    return [this.#gains[low] as number, this.#losses[low] as number];
  }
}
