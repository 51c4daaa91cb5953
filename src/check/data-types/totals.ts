import { isWhole, plus, type Whole } from 'porcupine-ts';
import type { Value } from '../../history/event.js';
import { formatJson } from '../../history/format-json.js';
import type { History, Operation } from '../../history/operation.js';
import { isReadStep, type Step, stepsOf } from '../../history/steps.js';
import { INSPECT } from '../core/inspection.js';

/**
 * Returns whether each total of a counter that somebody read was made by a transaction that read it itself, after its change. Then
 * totals show who read from whom, as the values of registers do.
 */
export function showsTotals({ operations }: History): boolean {
  const [made, read] = [new Set<string>(), new Set<string>()];
  for (const { f, type, output } of operations) {
    if (f === INSPECT || type !== 'ok') continue;
    const answered = stepsOf(output);
    const steps = answered.every(([, , amount = null]) => amount === null || isWhole(amount))
      ? withTotals(answered)
      : undefined;
    if (!steps) return false;
    for (const step of steps)
      (isReadStep(step) ? read : made).add(`${counterOf(step)} ${formatJson(step[2] ?? null)}`);
  }
  const isInitial = (total: string): boolean => total.endsWith(' null');
  return (
    made.size > 0 &&
    ![...made].some(isInitial) &&
    [...read].every((total) => made.has(total) || isInitial(total)) &&
    !repeatsUnseen(operations)
  );
}

/**
 * Returns whether a transaction without an answer may have brought a counter back to an earlier total: others may have read it from
 * that one. This cannot be where each change makes the total larger, or each smaller.
 */
function repeatsUnseen(operations: readonly Operation[]): boolean {
  const unseen = new Set<string>();
  const signs = new Map<string, Set<number>>();
  for (const { f, type, input, output } of operations) {
    if (f === INSPECT || type === 'fail') continue;
    const isAnswered = type === 'ok' && stepsOf(output).length > 0;
    for (const step of stepsOf(input)) {
      if (isReadStep(step)) continue;
      const counter = counterOf(step);
      const amount = amountOf(step);
      if (!isAnswered) unseen.add(counter);
      signs.set(counter, (signs.get(counter) ?? new Set<number>()).add(amount > 0 ? 1 : amount < 0 ? -1 : 0));
    }
  }
  return [...unseen].some((counter) => {
    const found = signs.get(counter);
    return found?.size !== 1 || found.has(0);
  });
}

/** Converts changes of counters to writes of the totals that they made. */
export function asWritesOfTotals(history: History): History {
  return {
    ...history,
    operations: history.operations.map((operation): Operation => {
      if (operation.f === INSPECT) return operation;
      const output = operation.type === 'ok' ? (withTotals(stepsOf(operation.output)) ?? null) : null;
      // Nobody has read the total that a transaction without an answer made, or it would not be known from whom.
      const input = stepsOf(operation.input).filter(isReadStep);
      return { ...operation, f: 'txn', input: input as Value, output: output as Value };
    }),
  };
}

/** Counters are zero at first, and registers null. */
const totalOf = (amount: Whole): Value => (amount === 0 ? null : amount);

/** Returns a name for the counter of a step. The keys `1` and `"1"` name two counters. */
const counterOf = ([, key]: Step): string => formatJson(key);

/** Returns the total that a step read, or the amount that it added: one, unless it says another one. */
const amountOf = (step: Step): Whole => (step[2] ?? (isReadStep(step) ? 0 : 1)) as Whole;

/** Returns the steps of a transaction with each change as a read and a write; undefined if it did not read the total later. */
function withTotals(steps: readonly Step[]): readonly Step[] | undefined {
  const done: Step[] = [];
  const changes = new Map<string, Whole>();
  for (const step of steps) {
    const [, key] = step;
    const amount = amountOf(step);
    const counter = counterOf(step);
    const change = changes.get(counter);
    if (!isReadStep(step)) {
      changes.set(counter, plus(change ?? 0, amount));
      continue;
    }
    if (change !== undefined)
      done.push(['r', key, totalOf(plus(amount, -change))], ['w', key, totalOf(amount)]);
    changes.delete(counter);
    done.push(['r', key, totalOf(amount)]);
  }
  return changes.size === 0 ? done : undefined;
}
