// Final reads show that a system serves reads again, but not that it accepts writes. Faults last until the workload ends, so
// a history cannot tell a system that was rightly unavailable from one that is stuck for good. If a kind of operation had
// stopped working, it is therefore tried again after the final reads. These retries come after everything that checkers look
// at, so the history records only their outcome.
import type { Cluster } from '../cluster/cluster.js';
import { type HistoryEvent, NEMESIS, QUORUM_READERS, RECOVERY_PROBE } from '../history/event.js';
import { isServed } from '../history/served.js';
import type { Plan, PlannedOperation } from '../plan/plan.js';
import type { Client } from '../../targets/target.js';
import { Recorder } from './recorder.js';
import { Session } from './session.js';

/** A kind of operation has stopped working if this many in a row were not served, and none for this many milliseconds. */
const MIN_UNSERVED = 3;
const MIN_OUTAGE_MS = 1_000;

/** Minimum number of attempts, and the pause between two. With many nodes, each is tried twice. */
const MIN_ATTEMPTS = 10;
const PAUSE_MS = 500;

/** First process number of the probes. No other client reaches it. */
const FIRST_PROCESS = QUORUM_READERS + 100_000_000;

/** Watches the workload for kinds of operations that stop working, and retries them in the end. */
export class RecoveryProber {
  readonly #plan: Plan;
  /** For each kind: when it last succeeded, in milliseconds, and how many operations were not served since. */
  readonly #kinds = new Map<string, { succeededMs: number; unserved: number }>();
  #isWatching = true;

  constructor(plan: Plan) {
    this.#plan = plan;
  }

  /** Takes note of an event of the history. */
  observe(event: HistoryEvent): void {
    const { process, type, f, time } = event;
    if (!this.#isWatching || type === 'invoke' || process === NEMESIS || process >= QUORUM_READERS) return;
    let kind = this.#kinds.get(f);
    if (!kind) this.#kinds.set(f, (kind = { succeededMs: -Infinity, unserved: 0 }));
    if (type === 'ok') {
      kind.succeededMs = time / 1e6;
      kind.unserved = 0;
    } else if (!isServed({ ...event, type })) kind.unserved++;
  }

  /** Ignores later events. Call it when the workload has ended. */
  stopWatching(): void {
    this.#isWatching = false;
  }

  /** Retries each kind that had stopped working, on one node after the other, records the outcomes, and calls back. */
  probe(cluster: Cluster, connect: (process: number) => Client, recorder: Recorder, done: () => void): void {
    const plan = this.#plan;
    const stopped = [...this.#kinds]
      .filter(
        ([, kind]) => kind.unserved >= MIN_UNSERVED && plan.timeLimitMs - kind.succeededMs >= MIN_OUTAGE_MS,
      )
      .map(([f]) => f);
    if (stopped.length === 0 || plan.minRecovery === 0) return done();
    const maxAttempts = Math.max(MIN_ATTEMPTS, 2 * plan.nodes.length);
    const unrecorded = new Recorder(() => 0, ignore);
    let waiting = stopped.length;
    for (const [index, f] of stopped.entries()) {
      const session = new Session(cluster, connect, unrecorded, FIRST_PROCESS + index, stopped.length);
      const operations = latestOperations(plan, f);
      const attempt = (count: number): void => {
        const node = plan.nodes[count % plan.nodes.length] as string;
        const operation = { ...(operations[count % operations.length] as PlannedOperation), node };
        session.invoke(operation, { timeoutMs: plan.operationTimeoutMs }, (completion) => {
          const served = isServed({ ...completion, f });
          const attempts = count + 1;
          if (!served && attempts < maxAttempts) return void cluster.after(PAUSE_MS, () => attempt(attempts));
          recorder.record({
            process: NEMESIS,
            type: 'info',
            f: RECOVERY_PROBE,
            value: { f, attempts, served },
          });
          if (--waiting === 0) done();
        });
      };
      // The pause separates what probes do to the replicas from what the final reads saw.
      cluster.after(1, () => attempt(0));
    }
  }
}

function ignore(): void {}

/** Returns the planned operations of a kind, the latest first: those were not executed or not served, so their values are new. */
function latestOperations({ clients }: Plan, f: string): readonly PlannedOperation[] {
  return clients
    .flatMap(({ operations }) => operations.filter((operation) => operation.f === f))
    .sort((a, b) => b.atMs - a.atMs);
}
