import { defineChecker, type FoundAnomaly } from '../../api/checker.js';
import { theActor } from '../../api/explainer.js';
import { say, strong } from '../../base/sentence.js';
import type { Value } from '../../history/event.js';
import { INSPECT, type Operation } from '../../history/operation.js';
import {
  identityOf,
  READ,
  stepsByObject,
  type Transactions,
  transactionsIn,
  UNKNOWN_READ,
} from './transactions.js';

/**
 * Convergence of a transaction history in which replicas are not inspected: the final reads of each key agree. Only reads that the
 * history marks as final can prove divergence, because only they are known to follow a quiescence period. If the last unmarked reads
 * differ, that may be replication lag, and the result is unknown.
 */
export const transactionalConvergence = defineChecker({
  guarantee: 'transactional-convergence',
  title: 'Convergence, in transactions',
  needsQuiescence: true,
  meaning: 'After the last write to a key, the final reads of all clients return the same value.',
  dataTypes: ['list-append', 'rw-register'],
  suits: ({ operations, isUntimed }) => isUntimed !== true && !operations.some(({ f }) => f === INSPECT),
  what: 'final reads of written keys',
  find(history) {
    const transactions = transactionsIn(history);
    const { by, names, operations, values } = transactions;
    const operationOf = (step: number): Operation => operations[by[step] as number] as Operation;
    // An empty list may be returned as null.
    const stateOf = (step: number): Value => identityOf(values[step] ?? []);
    const stepsOn = stepsByObject(transactions);
    const anomalies: FoundAnomaly[] = [];
    let checked = 0;
    let why: string | undefined;
    for (const [object, key] of names.entries()) {
      const reads = finalReads(transactions, stepsOn(object));
      const [first] = reads;
      if (first === undefined || reads.length < 2) continue;
      checked += reads.length;
      const other = reads.find((step) => stateOf(step) !== stateOf(first));
      if (other === undefined) continue;
      if (operationOf(first).final) {
        anomalies.push({
          kind: 'diverged-final-reads',
          key,
          operations: [operationOf(first), operationOf(other)],
          facts: { here: values[first] ?? null, there: values[other] ?? null },
        });
      } else {
        why ??= `The last reads of ${key} differ, which may be replication lag. Mark reads that follow a quiescence period as final.`;
      }
    }
    // Such reads are no evidence either way, so the guarantee is left out unless it was requested.
    if (why !== undefined && anomalies.length === 0) return { anomalies, checked: 0, why };
    return { anomalies, checked };
  },
  anomalies: {
    /** Two final reads of a key return different values. */
    'diverged-final-reads': {
      headline: (key) => `Final reads of ${key} differ`,
      explain(explainer) {
        const [first, second] = explainer.operations;
        if (!first || !second) return undefined;
        const [here, there] = [
          explainer.value(explainer.fact('here')),
          explainer.value(explainer.fact('there')),
        ];
        return {
          sentence: say`After the last write to ${explainer.key}, the final read of ${theActor(first)} returned ${here}, but that of ${theActor(second)} returned ${there}: ${strong('the replicas did not converge')}.`,
        };
      },
    },
  },
});

/**
 * Returns the last read of each client at each node that began after all writes to an object: only those marked as final, if there are
 * any. Returns none if the object was never written.
 */
function finalReads({ by, does, operations }: Transactions, steps: Int32Array): readonly number[] {
  const operationOf = (step: number): Operation => operations[by[step] as number] as Operation;
  let lastWrite = -1;
  for (const step of steps) {
    const { type, index, completedIndex } = operationOf(step);
    if (does[step] === READ || does[step] === UNKNOWN_READ || type === 'fail') continue;
    // An indeterminate write never completes.
    lastWrite = Math.max(lastWrite, type === 'ok' ? completedIndex : index);
  }
  if (lastWrite < 0) return [];
  const late = steps.filter((step) => does[step] === READ && operationOf(step).index > lastWrite);
  const marked = late.filter((step) => operationOf(step).final);
  const last = new Map<string, number>();
  for (const step of marked.length > 0 ? marked : late)
    last.set(`${operationOf(step).process} ${operationOf(step).node}`, step);
  return [...last.values()];
}
