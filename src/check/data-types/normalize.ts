import { isInteger, addExact, type Integer } from 'porcupine-ts';
import type { Value } from '../../history/event.js';
import { isKeyedValue, keyedResult } from '../../history/formats/translate.js';
import { formatJson } from '../../history/json.js';
import { type History, INSPECT, type Operation } from '../../history/operation.js';
import { isReadStep, keyOfStep, type Step, stepsOf } from '../../history/steps.js';

/**
 * Returns the history with keys taken from its values, if all of them can be `[key value]`, as in Jepsen's independent
 * tests. Reads that name no key, not even in their answer, are left out, because they tell nothing of any. Returns undefined if the history has other values, or keys already, or if nothing is asked of a key:
 * compare-and-sets take pairs, too.
 */
export function withIndependentKeys(history: History): History | undefined {
  const operations: Operation[] = [];
  for (const operation of history.operations) {
    const found = operation.f === INSPECT ? operation : withOwnKey(operation);
    if (found === undefined) return undefined;
    if (found !== 'without a key') operations.push(found);
  }
  return operations.some(({ f, input }) => input === null && f !== INSPECT)
    ? { ...history, operations }
    : undefined;
}

function withOwnKey(operation: Operation): Operation | 'without a key' | undefined {
  const { key, type, input } = operation;
  const output = type === 'ok' ? operation.output : null;
  if (key !== undefined) return undefined;
  const answer = isKeyedValue(output) ? output : undefined;
  if (isKeyedValue(input)) {
    const isAnswered = output === null || (answer && nameOf(answer[0]) === nameOf(input[0]));
    if (!isAnswered) return undefined;
    return { ...operation, key: nameOf(input[0]), input: input[1], output: answer?.[1] ?? null };
  }
  const pair = keyedResult(input, output);
  if (pair) return { ...operation, key: nameOf(pair[0]), input: null, output: pair[1] };
  const isIdle = type === 'fail' || ['read', 'get'].includes(operation.f);
  return input === null && output === null && isIdle ? 'without a key' : undefined;
}

const nameOf = (key: Value): string => (typeof key === 'string' ? key : formatJson(key));

const taking: ReadonlySet<string> = new Set(['acquire', 'lock', 'release', 'unlock']);

/**
 * Returns the history with the arguments of acquires and releases as names of the locks, if they can be nothing else:
 * several processes give the same, and there are others. An argument that only one process gives may be its own name.
 */
export function withNamedLocks(history: History): History {
  const processes = processesByName(history);
  const isShared = [...processes.values()].some(({ size }) => size > 1);
  return processes.size > 1 && isShared ? named(history) : history;
}

/** Returns the history with such arguments as names of the locks, if each is given by one process alone. */
export function withPerProcessLocks(history: History): History | undefined {
  return processesByName(history).size > 1 ? named(history) : undefined;
}

/** Returns the processes that give each argument; none if locks have keys, or an operation has no argument. */
function processesByName({ operations }: History): ReadonlyMap<string, ReadonlySet<number>> {
  const processes = new Map<string, Set<number>>();
  for (const { f, key, input, process } of operations) {
    if (!taking.has(f)) continue;
    if (key !== undefined || input === null) return new Map();
    const name = nameOf(input);
    const known = processes.get(name);
    if (known) known.add(process);
    else processes.set(name, new Set([process]));
  }
  return processes;
}

const named = (history: History): History => ({
  ...history,
  operations: history.operations.map((operation) =>
    taking.has(operation.f) ? ofLock(operation) : operation,
  ),
});

function ofLock(operation: Operation): Operation {
  const name = nameOf(operation.input);
  // An answer that repeats the name is no token.
  const output = nameOf(operation.output) === name ? null : operation.output;
  return { ...operation, key: name, input: null, output };
}

/** Returns the steps of an operation: those in its answer, if it was answered. */
function stepsDone({ type, input, output }: Operation): readonly Step[] {
  const answered = type === 'ok' ? stepsOf(output) : [];
  return answered.length > 0 ? answered : stepsOf(input);
}

/**
 * Returns whether each transaction either writes one register or reads several, each once, as in Jepsen's long-fork workload.
 */
export function writesOneAtATime({ operations }: History): boolean {
  let readsSeveral = false;
  for (const operation of operations) {
    if (operation.f === INSPECT) continue;
    const steps = stepsDone(operation);
    if (steps.length <= 1) continue;
    if (!steps.every(isReadStep) || new Set(steps.map(keyOfStep)).size < steps.length) return false;
    readsSeveral = true;
  }
  return readsSeveral;
}

/** Converts transactions that write one register or only read to writes and reads of several registers. */
export function asRegisters(history: History): History {
  return {
    ...history,
    operations: history.operations.map((operation): Operation => {
      const steps = stepsDone(operation);
      const [first] = steps;
      if (!first) return operation;
      if (!isReadStep(first)) {
        const [, , value = null] = first;
        return { ...operation, f: 'write', key: keyOfStep(first), input: value, output: value };
      }
      const values = Object.fromEntries(steps.map((step) => [keyOfStep(step), step[2] ?? null]));
      const asked = Object.fromEntries(Object.keys(values).map((key) => [key, null]));
      return { ...operation, f: 'multi-read', input: asked, output: operation.type === 'ok' ? values : null };
    }),
  };
}

/** Gives all transactions the same name, even if the history has other names for those that only read or write. */
export function asTransactions(history: History): History {
  return {
    ...history,
    operations: history.operations.map((operation) =>
      operation.f === INSPECT ? operation : { ...operation, f: 'txn' },
    ),
  };
}

/** Converts comments that are written one by one and read together to elements of a set. */
export function asSet(history: History): History {
  return {
    ...history,
    operations: history.operations.map((operation) =>
      operation.f === 'write' || operation.f === 'insert' ? { ...operation, f: 'add' } : operation,
    ),
  };
}

/**
 * Returns whether each total of a counter that somebody read was made by a transaction that read it itself, after its change. Then
 * totals show who read from whom, as the values of registers do.
 */
export function showsTotals({ operations }: History): boolean {
  const [made, read] = [new Set<string>(), new Set<string>()];
  for (const { f, type, output } of operations) {
    if (f === INSPECT || type !== 'ok') continue;
    const answered = stepsOf(output);
    const steps = answered.every(([, , amount = null]) => amount === null || isInteger(amount))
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
const totalOf = (amount: Integer): Value => (amount === 0 ? null : amount);

/** Returns a name for the counter of a step. The keys `1` and `"1"` name two counters. */
const counterOf = ([, key]: Step): string => formatJson(key);

/** Returns the total that a step read, or the amount that it added: one, unless it says another one. */
const amountOf = (step: Step): Integer => (step[2] ?? (isReadStep(step) ? 0 : 1)) as Integer;

/** Returns the steps of a transaction with each change as a read and a write; undefined if it did not read the total later. */
function withTotals(steps: readonly Step[]): readonly Step[] | undefined {
  const done: Step[] = [];
  const changes = new Map<string, Integer>();
  for (const step of steps) {
    const [, key] = step;
    const amount = amountOf(step);
    const counter = counterOf(step);
    const change = changes.get(counter);
    if (!isReadStep(step)) {
      changes.set(counter, addExact(change ?? 0, amount));
      continue;
    }
    if (change !== undefined)
      done.push(['r', key, totalOf(addExact(amount, -change))], ['w', key, totalOf(amount)]);
    changes.delete(counter);
    done.push(['r', key, totalOf(amount)]);
  }
  return changes.size === 0 ? done : undefined;
}
