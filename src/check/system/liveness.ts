import type { Anomaly } from '../../api/anomaly.js';
import { defineChecker } from '../../api/checker.js';
import { theActor } from '../../api/explainer.js';
import { RECOVERY_MS } from '../../api/fault.js';
import { pluralize } from '../../base/format.js';
import { say, strong } from '../../base/sentence.js';
import type { Value } from '../../history/event.js';
import { formatJson } from '../../history/json.js';
import { isImportedFault } from '../../history/nemesis.js';
import {
  type FaultWindow,
  type History,
  type Operation,
  unconditionalOperations,
} from '../../history/operation.js';

const NS_PER_MS = 1e6;
/** Maximum time, in milliseconds, within which a client that repeats a request must succeed. */
const BOUND_MS = 2_000;

/** The kind of fault during which only a quorum works. */
const MINORITY = 'minority';

/**
 * Liveness: once every fault has healed and the time for recovery has passed, operations succeed. A single one may
 * still get lost, because messages do. But a client that repeats a request to the same node for the same key succeeds
 * within a bound.
 *
 * The nodes of a quorum must satisfy this even while all others are still broken (a fault of kind `minority`).
 *
 *     nemesis  ├─ partition ─┤
 *     p1                        ├─ read x ─ … no answer, however often ─┤
 */
export const liveness = defineChecker({
  guarantee: 'liveness',
  title: 'Liveness',
  meaning: 'Once all faults have healed, whoever keeps asking is served.',
  summary: `after healing and ${RECOVERY_MS / 1000} s for recovery, no node leaves a key unanswered for ${BOUND_MS / 1000} s`,
  // For a history of another tool it is unknown how soon the system should recover.
  appliesTo: ({ faults }) => !faults.some(isImportedFault),
  what: 'operations after the last fault had healed',
  find(history) {
    const healedAt = history.faults.reduce((latest, { to }) => Math.max(latest, to), -Infinity);
    if (history.faults.length === 0) return { anomalies: [], checked: 0, why: 'There was no fault.' };
    if (healedAt === Infinity) return { anomalies: [], checked: 0, why: 'A fault was never healed.' };
    const asked = history.operations.filter(
      ({ invokedAt }) => invokedAt >= healedAt + RECOVERY_MS * NS_PER_MS,
    );
    const windows = history.faults.filter(({ kind }) => kind === MINORITY);
    const inQuorum = windows.map((window) => askedOfQuorum(window, history));
    const anomalies = inQuorum.flatMap((operations, index) => stuck(operations, windows[index]?.to ?? 0));
    return {
      anomalies: [...anomalies, ...stuck(asked, history.endedAt)],
      checked: inQuorum.reduce((sum, { length }) => sum + length, asked.length),
    };
  },
  anomalies: {
    /** An operation gets no answer although all faults have healed. */
    'stuck-operation': {
      headline: () => 'No answer although all faults had healed',
      explain(explainer) {
        const [operation] = explainer.operations;
        if (!operation) return undefined;
        const attempts = Number(explainer.fact('attempts'));
        const seconds = `${(Number(explainer.fact('waitedMs')) / 1000).toFixed(1)} s`;
        const outcome =
          attempts > 1
            ? `Asked ${pluralize(attempts, 'time')}, the node had not served it ${seconds} later`
            : `That took ${seconds}`;
        return {
          sentence: say`All faults had long healed when ${theActor(operation)} invoked ${explainer.what(operation)} at ${explainer.at(operation.invokedAt)}. ${outcome}: ${strong('the system has not recovered.')}`,
        };
      },
    },
  },
});

/**
 * Returns the operations at nodes that a fault left intact, after these had time to recover from it and all other
 * faults.
 */
function askedOfQuorum(window: FaultWindow, { operations, faults }: History): readonly Operation[] {
  const { from, to, value } = window;
  // If nodes take long to start, other faults may still be healing when this one begins.
  const since = Math.max(from, ...faults.filter((fault) => fault !== window).map((fault) => fault.to));
  const broken = (value as { readonly nodes?: Value }).nodes;
  const isBroken = (node: string | undefined): boolean =>
    node === undefined || (Array.isArray(broken) && broken.includes(node));
  return operations.filter(
    ({ invokedAt, node }) =>
      invokedAt >= since + RECOVERY_MS * NS_PER_MS && invokedAt < to && !isBroken(node),
  );
}

/**
 * Returns, for each node and key, the first operation since which none has succeeded, if that lasted too long; and
 * operations that took too long.
 */
function stuck(asked: readonly Operation[], endedAt: number): Anomaly[] {
  const anomalies: Anomaly[] = [];
  const waiting = new Map<string, { readonly first: Operation; attempts: number; until: number }>();
  const check = ({ first, attempts, until }: { first: Operation; attempts: number; until: number }): void => {
    const waitedMs = (until - first.invokedAt) / NS_PER_MS;
    if (waitedMs >= BOUND_MS) anomalies.push(stuckOperation(first, attempts, waitedMs));
  };
  for (const operation of asked) {
    const place = formatJson([operation.node, operation.key]);
    const before = waiting.get(place);
    if (succeeded(operation)) {
      if (before) check({ ...before, until: operation.completedAt });
      else check({ first: operation, attempts: 1, until: operation.completedAt });
      waiting.delete(place);
      continue;
    }
    const until = Math.min(operation.endedAt, endedAt);
    if (before) {
      before.attempts++;
      before.until = Math.max(before.until, until);
    } else waiting.set(place, { first: operation, attempts: 1, until });
  }
  for (const one of waiting.values()) check(one);
  return anomalies;
}

function succeeded({ type, f }: Operation): boolean {
  return type === 'ok' || (type === 'fail' && !unconditionalOperations.has(f));
}

function stuckOperation({ index, key, node }: Operation, attempts: number, waitedMs: number): Anomaly {
  return {
    kind: 'stuck-operation',
    guarantee: 'liveness',
    ...(key !== undefined && { key }),
    operations: [index],
    relations: [],
    facts: { attempts, waitedMs, ...(node !== undefined && { node }) },
  };
}
