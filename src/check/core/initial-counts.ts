import type { Verdict } from '../../api/verdict.js';
import type { Value } from '../../history/event.js';
import type { History, Operation } from '../../history/operation.js';
import type { InitialValues } from '../register/initial-values.js';

const answering: ReadonlySet<string> = new Set(['read', 'get', 'add-and-get']);
const isCount = (value: Value | undefined): value is number => Number.isSafeInteger(value);

/**
 * Returns the initial values of counters, as far as the history shows them, by key: the first answer, if no change of
 * the counter had begun by then. Keys without such an answer are missing; their counters begin at 0.
 */
export function countsSeenFirst({ operations }: History): InitialValues {
  const first = new Map<string | undefined, Operation>();
  for (const operation of operations) {
    if (operation.type !== 'ok' || !answering.has(operation.f) || !isCount(operation.output)) continue;
    const known = first.get(operation.key);
    if (!known || operation.completedIndex < known.completedIndex) first.set(operation.key, operation);
  }
  const isChange = ({ f }: Operation): boolean => f !== 'read' && f !== 'get';
  for (const operation of operations) {
    const read = first.get(operation.key);
    if (read && isChange(operation) && operation.index < read.completedIndex) first.delete(operation.key);
  }
  const found = Array.from(first, ([key, { output }]) => [key, output] as const);
  return new Map(found.filter(([, value]) => value !== 0));
}

/** Returns the history as if all counters had begun at 0. */
export function asIfFromZero(history: History, initial: InitialValues): History {
  const reduced = (operation: Operation): Operation => {
    const held = initial.get(operation.key);
    if (!isCount(held) || !answering.has(operation.f) || !isCount(operation.output)) return operation;
    return { ...operation, output: operation.output - held };
  };
  return { ...history, operations: history.operations.map(reduced) };
}

/** Converts the verdict on such a history back to the numbers that clients saw. */
export function withInitialCounts(verdict: Verdict, initial: InitialValues): Verdict {
  const raised = (held: number, facts: Readonly<Record<string, Value>>): Readonly<Record<string, Value>> =>
    Object.fromEntries(
      Object.entries(facts).map(([name, value]) => [name, isCount(value) ? value + held : value]),
    );
  return {
    ...verdict,
    results: verdict.results.map((result) => ({
      ...result,
      anomalies: result.anomalies.map((anomaly) => {
        const held = initial.get(anomaly.key);
        return isCount(held) ? { ...anomaly, facts: raised(held, anomaly.facts) } : anomaly;
      }),
    })),
  };
}
