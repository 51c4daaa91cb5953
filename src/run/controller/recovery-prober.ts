// Final reads show that a system serves reads again, but not that it accepts writes. Faults last until the workload ends, so
// a history cannot tell a system that was rightly unavailable from one that is stuck for good. If a kind of operation had
// stopped working, it is therefore tried again after the final reads. These retries come after everything that checkers look
// at, so the history records only their outcome.
import type { Client, Completion } from '../../api/client.js';
import type { Cluster } from '../../api/cluster.js';
import type { Plan, PlannedOperation } from '../../api/plan.js';
import { type HistoryEvent, NEMESIS, QUORUM_READERS, RECOVERY_PROBE } from '../../history/event.js';
import { kindOf, type RecoveryProbe, showsProgress } from '../../history/operation.js';
import { Recorder, Session } from './session.js';

/** A kind of operation has stopped working if this many in a row were not served, and none for this many milliseconds. */
const MIN_UNSERVED = 3;
const MIN_OUTAGE_MS = 1_000;

/** The same duration for a single node, which most faults silence for a while. */
const MIN_SILENCE_MS = 3_000;

/** Minimum number of attempts, and the pause between two. With many nodes, each is tried twice. */
const MIN_ATTEMPTS = 10;
const PAUSE_MS = 500;

/** First process number of the probes. No other client reaches it. */
const FIRST_PROCESS = QUORUM_READERS + 100_000_000;

/** Operations of one kind, on all nodes or on one: when the last one worked, in milliseconds, and how many did not since. */
interface Streak {
  workedMs: number;
  failures: number;
}

/** Returns whether a node responded. It may have rejected the operation, as a read-only replica or a former leader does. */
const isResponse = ({ type, error }: Pick<Completion, 'type' | 'error'>): boolean =>
  type === 'ok' || (type === 'fail' && error?.kind !== 'refused');

/** Watches the workload for kinds of operations that stop working, and retries them in the end. */
export class RecoveryProber {
  readonly #plan: Plan;
  readonly #kinds = new Map<string, Streak & { readonly byNode: Map<string, Streak> }>();
  #isWatching = true;

  constructor(plan: Plan) {
    this.#plan = plan;
  }

  /** Takes note of an event of the history. */
  observe({ process, type, f, value, node, error, time }: HistoryEvent): void {
    if (!this.#isWatching || type === 'invoke' || process === NEMESIS || process >= QUORUM_READERS) return;
    const name = kindOf(f, value);
    let kind = this.#kinds.get(name);
    if (!kind) this.#kinds.set(name, (kind = { workedMs: -Infinity, failures: 0, byNode: new Map() }));
    const completion = { type, f, ...(error && { error }) };
    if (type === 'ok' || !showsProgress(completion)) extend(kind, type === 'ok', time);
    if (node === undefined) return;
    let own = kind.byNode.get(node);
    if (!own) kind.byNode.set(node, (own = { workedMs: 0, failures: 0 }));
    extend(own, isResponse(completion), time);
  }

  /** Ignores later events. Call it when the workload has ended. */
  stopWatching(): void {
    this.#isWatching = false;
  }

  /** Returns the kinds that had stopped working, and for the other kinds the nodes that had stopped responding. */
  #stopped(): Pick<RecoveryProbe, 'f' | 'node'>[] {
    const lasts = ({ failures, workedMs }: Streak, minMs: number): boolean =>
      failures >= MIN_UNSERVED && this.#plan.timeLimitMs - workedMs >= minMs;
    return [...this.#kinds].flatMap(([f, kind]) =>
      lasts(kind, MIN_OUTAGE_MS)
        ? [{ f }]
        : [...kind.byNode].filter(([, own]) => lasts(own, MIN_SILENCE_MS)).map(([node]) => ({ f, node })),
    );
  }

  /** Retries what had stopped working, on its node or on one node after the other, records the outcomes, and calls back. */
  probe(cluster: Cluster, connect: (process: number) => Client, recorder: Recorder, done: () => void): void {
    const plan = this.#plan;
    // A client may complete an operation with another value than was planned, and so as a kind that the plan lacks.
    const stopped = this.#stopped()
      .map((dataType) => ({ dataType, operations: latestOperations(plan, dataType) }))
      .filter(({ operations }) => operations.length > 0);
    if (stopped.length === 0 || plan.minRecovery === 0) return done();
    const maxAttempts = Math.max(MIN_ATTEMPTS, 2 * plan.nodes.length);
    const unrecorded = new Recorder(() => 0, ignore);
    let waiting = stopped.length;
    for (const [index, { dataType, operations }] of stopped.entries()) {
      const session = new Session(cluster, connect, unrecorded, FIRST_PROCESS + index, stopped.length);
      const nodes = dataType.node === undefined ? plan.nodes : [dataType.node];
      const attempt = (count: number): void => {
        const node = nodes[count % nodes.length] as string;
        const operation = { ...(operations[count % operations.length] as PlannedOperation), node };
        session.invoke(operation, { timeoutMs: plan.operationTimeoutMs }, (completion) => {
          const served =
            dataType.node === undefined
              ? showsProgress({ ...completion, f: operation.f })
              : isResponse(completion);
          const attempts = count + 1;
          if (!served && attempts < maxAttempts) return void cluster.after(PAUSE_MS, () => attempt(attempts));
          recorder.record({
            process: NEMESIS,
            type: 'info',
            f: RECOVERY_PROBE,
            value: { ...dataType, attempts, served },
          });
          if (--waiting === 0) done();
        });
      };
      // The pause separates what probes do to the replicas from what the final reads saw.
      cluster.after(1, () => attempt(0));
    }
  }
}

function extend(streak: Streak, worked: boolean, timeNs: number): void {
  if (worked) streak.workedMs = timeNs / 1e6;
  streak.failures = worked ? 0 : streak.failures + 1;
}

function ignore(): void {}

/** Returns the planned operations of a kind, the latest first: those were not executed or not served, so their values are new. */
function latestOperations(
  { clients }: Plan,
  kind: Pick<RecoveryProbe, 'f' | 'node'>,
): readonly PlannedOperation[] {
  return clients
    .flatMap(({ operations }) => operations)
    .filter(({ f, value, node }) => kindOf(f, value) === kind.f && (kind.node ?? node) === node)
    .sort((a, b) => b.atMs - a.atMs);
}
