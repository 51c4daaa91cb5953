// Final reads show that a system serves reads again, but not that it accepts writes. Faults last until the workload
// ends, so the history cannot distinguish a legitimate outage from a permanent one. Each kind of operation that had
// stopped working is therefore retried after the final reads. The history records only the outcome of these probes,
// so that they do not affect other checkers.
import type { Client, Completion } from '../../api/client.js';
import type { Cluster } from '../../api/cluster.js';
import type { Plan, PlannedOperation } from '../../api/plan.js';
import { type HistoryEvent, NEMESIS, QUORUM_READERS, RECOVERY_PROBE } from '../../history/event.js';
import { kindOf, type RecoveryProbe, showsProgress } from '../../history/operation.js';
import { operationsOf } from '../../plan/edit-plan.js';
import { Recorder, Session } from './session.js';

/** A kind of operation has stopped working after this many consecutive failures and this long without a success. */
const MIN_UNSERVED = 3;
const MIN_OUTAGE_MS = 1_000;

/** The corresponding time for a single node, which most faults take down for a while. */
const MIN_SILENCE_MS = 3_000;

/** The minimum number of attempts, and the pause between them. In a large cluster, each node is tried twice. */
const MIN_ATTEMPTS = 10;
const PAUSE_MS = 500;

/** The first process number of the probes, beyond those of all other clients. */
const FIRST_PROCESS = QUORUM_READERS + 100_000_000;

/** The time of the last success of a kind of operation, and the number of failures since then. */
interface Streak {
  workedMs: number;
  failures: number;
}

/** Returns whether a node responded. It may have rejected the operation, as a read-only replica or a former leader does. */
const isResponse = ({ type, error }: Pick<Completion, 'type' | 'error'>): boolean =>
  type === 'ok' || (type === 'fail' && error?.kind !== 'refused');

/** Watches the workload for kinds of operations that stop working, and retries them at the end of the run. */
export class RecoveryProber {
  readonly #plan: Plan;
  readonly #kinds = new Map<string, Streak & { readonly byNode: Map<string, Streak> }>();
  #isWatching = true;

  constructor(plan: Plan) {
    this.#plan = plan;
  }

  observe({ process, type, f, value, node, error, time }: HistoryEvent): void {
    if (!this.#isWatching || type === 'invoke' || process === NEMESIS || process >= QUORUM_READERS) return;
    const name = kindOf(f, value);
    let kind = this.#kinds.get(name);
    if (!kind) this.#kinds.set(name, (kind = { workedMs: -Infinity, failures: 0, byNode: new Map() }));
    const completion = { type, f, ...(error && { error }) };
    if (type === 'ok' || !showsProgress(completion)) extend(kind, type === 'ok', time);
    if (node === undefined) return;
    let nodeStreak = kind.byNode.get(node);
    if (!nodeStreak) kind.byNode.set(node, (nodeStreak = { workedMs: 0, failures: 0 }));
    extend(nodeStreak, isResponse(completion), time);
  }

  /** Ignores later events. Call it when the workload has ended. */
  stopWatching(): void {
    this.#isWatching = false;
  }

  /** Returns the kinds that had stopped working, and for the other kinds the nodes that had stopped responding. */
  #stopped(): Pick<RecoveryProbe, 'f' | 'node'>[] {
    const hasLasted = ({ failures, workedMs }: Streak, minMs: number): boolean =>
      failures >= MIN_UNSERVED && this.#plan.timeLimitMs - workedMs >= minMs;
    return [...this.#kinds].flatMap(([f, kind]) =>
      hasLasted(kind, MIN_OUTAGE_MS)
        ? [{ f }]
        : [...kind.byNode]
            .filter(([, nodeStreak]) => hasLasted(nodeStreak, MIN_SILENCE_MS))
            .map(([node]) => ({ f, node })),
    );
  }

  /** Retries each stopped kind on its node, or on all nodes in turn, and records the outcomes. */
  probe(cluster: Cluster, connect: (process: number) => Client, recorder: Recorder, done: () => void): void {
    const plan = this.#plan;
    // A client may complete an operation with a different value, and thus as a kind that the plan does not contain.
    const stopped = this.#stopped()
      .map((outage) => ({ dataType: outage, operations: latestOperations(plan, outage) }))
      .filter(({ operations }) => operations.length > 0);
    if (stopped.length === 0 || plan.minRecovery === 0) return done();
    const maxAttempts = Math.max(MIN_ATTEMPTS, 2 * plan.nodes.length);
    const unrecorded = new Recorder(
      () => 0,
      () => {},
    );
    let waiting = stopped.length;
    for (const [index, { dataType: outage, operations }] of stopped.entries()) {
      const session = new Session(cluster, connect, unrecorded, FIRST_PROCESS + index, stopped.length);
      const nodes = outage.node === undefined ? plan.nodes : [outage.node];
      const attempt = (count: number): void => {
        const node = nodes[count % nodes.length] as string;
        const operation = { ...(operations[count % operations.length] as PlannedOperation), node };
        session.invoke(operation, { timeoutMs: plan.operationTimeoutMs }, (completion) => {
          const served =
            outage.node === undefined
              ? showsProgress({ ...completion, f: operation.f })
              : isResponse(completion);
          const attempts = count + 1;
          if (!served && attempts < maxAttempts) return void cluster.after(PAUSE_MS, () => attempt(attempts));
          const value = { ...outage, attempts, served };
          recorder.record({ process: NEMESIS, type: 'info', f: RECOVERY_PROBE, value });
          if (--waiting === 0) done();
        });
      };
      // The delay separates the effects of the probes from the final reads.
      cluster.after(1, () => attempt(0));
    }
  }
}

function extend(streak: Streak, worked: boolean, timeNs: number): void {
  if (worked) streak.workedMs = timeNs / 1e6;
  streak.failures = worked ? 0 : streak.failures + 1;
}

/**
 * Returns the planned operations of a kind, latest first. Those never took effect, so their values are still unique.
 */
function latestOperations(plan: Plan, kind: Pick<RecoveryProbe, 'f' | 'node'>): PlannedOperation[] {
  return operationsOf(plan)
    .filter(({ f, value, node }) => kindOf(f, value) === kind.f && (kind.node ?? node) === node)
    .sort((a, b) => b.atMs - a.atMs);
}
