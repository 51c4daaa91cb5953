import type { AdminPort, Cluster, UnjoinedNode } from '../../api/cluster.js';
import { FaultError, FaultNotAppliedError, type Heal, type KnownFaults } from '../../api/fault.js';
import type { PlannedFault } from '../../api/plan.js';
import { NEMESIS, NOT_JOINED, PROTOCOL_VIOLATION, REPLICA_CRASH, type Value } from '../../history/event.js';
import type { PlanClock } from './plan-clock.js';
import type { Recorder } from './session.js';

/** Time limit of an operator's request to a node. */
const ORDER_TIMEOUT_MS = 1_000;

/** Called when a fault has been injected. `heal` ends the fault before its time. */
type Injected = (fault: PlannedFault, heal: () => void) => void;

/** Injects the plan's faults when they are due, heals each at its end, and records both. */
export class Nemesis {
  readonly #cluster: Pick<Cluster, 'untilJoined'>;
  readonly #clock: PlanClock;
  readonly #port: AdminPort;
  readonly #recorder: Recorder;
  readonly #known: KnownFaults;
  /** True if the cluster is simulated: time there does not pass while something is awaited. */
  readonly #isSimulated: boolean;
  /** Number of faults that are not completely healed yet. */
  #open = 0;
  #whenAllHealed: (() => void) | undefined;
  #crashes = 0;
  #breaches = 0;
  #orders = 0;

  constructor(cluster: Cluster, clock: PlanClock, recorder: Recorder, known: KnownFaults) {
    const { untilJoined } = cluster;
    this.#cluster = cluster;
    this.#clock = clock;
    this.#port = {
      ...cluster.faults,
      adminCommand: (node, body, answered = () => {}) =>
        cluster.request('operator', node, body, ORDER_TIMEOUT_MS, answered),
      nextSequenceNumber: () => ++this.#orders,
      ...(untilJoined && {
        untilJoined: async () => {
          // It rejects only if the cluster is stopped.
          await untilJoined().catch(() => {});
        },
      }),
    };
    this.#recorder = recorder;
    this.#known = known;
    this.#isSimulated = cluster.kind === 'simulation';
  }

  /** Schedules all faults, with times counted from now. */
  start(faults: readonly PlannedFault[], injected: Injected): void {
    this.#open = faults.length;
    for (const fault of faults) this.#clock.after(fault.atMs, () => this.#inject(fault, injected));
  }

  /** Calls back once every fault has been injected and healed. */
  whenAllHealed(done: () => void): void {
    if (this.#open === 0) done();
    else this.#whenAllHealed = done;
  }

  /** Records that a replica ended by itself. No fault of the plan caused this, but it is recorded beside them. */
  crashed(node: string, why: string): void {
    const about = { id: `${REPLICA_CRASH}-${++this.#crashes}`, kind: REPLICA_CRASH };
    this.#record('inject', { ...about, nodes: [node], why });
    this.#record('inject', { ...about, done: true });
  }

  /** Records that a node violated the protocol. This has no duration, and is recorded like a crash. */
  broke(node: string, what: string): void {
    const about = { id: `${PROTOCOL_VIOLATION}-${++this.#breaches}`, kind: PROTOCOL_VIOLATION };
    this.#record('inject', { ...about, nodes: [node], what });
    this.#record('heal', { ...about, done: true });
  }

  /** Waits until the nodes work together again, and records those that do not. Call it when all faults have healed. */
  whenAllJoined(done: () => void): void {
    const { untilJoined } = this.#cluster;
    if (!untilJoined) {
      done();
      return;
    }
    const recordLate = (late: readonly UnjoinedNode[]): void => {
      for (const [index, { node, reason: why }] of late.entries()) {
        const about = { id: `${NOT_JOINED}-${index + 1}`, kind: NOT_JOINED };
        this.#record('inject', { ...about, nodes: [node], why });
        this.#record('heal', { ...about, done: true });
      }
      done();
    };
    // It rejects only if the cluster is stopped.
    untilJoined().then(recordLate, () => {});
  }

  #inject(fault: PlannedFault, injected: Injected): void {
    const { id, kind, atMs: _at, durationMs, ...fields } = fault;
    const deed = this.#known.fault(kind);
    this.#record('inject', { id, kind, ...fields });
    const goOn = this.#clock.hold();
    settle(
      () => this.#atOnce(kind, 'inject', deed.inject(this.#port, fields)),
      (heal) => {
        this.#record('inject', { id, kind, done: true });
        let isHealed = false;
        const healOnce = (): void => {
          if (!isHealed) this.#heal(fault, heal);
          isHealed = true;
        };
        this.#clock.after(durationMs, healOnce);
        goOn();
        injected(fault, healOnce);
      },
      (error) => {
        this.#record('inject', { id, kind, done: false }, error);
        goOn();
        this.#closed();
      },
    );
  }

  #heal({ id, kind }: PlannedFault, heal: Heal): void {
    this.#record('heal', { id, kind });
    const goOn = this.#clock.hold();
    const end = (error?: Error): void => {
      // A fault that never came to pass is no evidence, like one that could not be injected.
      if (error instanceof FaultNotAppliedError)
        this.#record('inject', { id, kind, done: false }, error.cause as Error | undefined);
      else this.#record('heal', { id, kind, done: !error }, error);
      this.#closed();
    };
    settle(
      () => this.#atOnce(kind, 'the function that undoes it', heal()),
      (later) => {
        goOn();
        if (later) later.onSettled(end, end);
        else end();
      },
      (error) => {
        goOn();
        end(error);
      },
    );
  }

  /** Refuses a promise in simulation, which would wait for it for ever. */
  #atOnce<T>(kind: string, what: string, result: T | Promise<T>): T | Promise<T> {
    if (!this.#isSimulated || !(result instanceof Promise)) return result;
    // Nobody waits for it any more.
    result.catch(() => {});
    throw new FaultError(kind, what);
  }

  #closed(): void {
    this.#open--;
    if (this.#open === 0) this.#whenAllHealed?.();
  }

  #record(f: string, value: Value, error?: Error): void {
    const why = error && { error: { kind: 'nemesis', text: error.message } };
    this.#recorder.record({ process: NEMESIS, type: 'info', f, value, ...why });
  }
}

/** Calls `then` at once if `action` is synchronous, as it is in simulation, and otherwise when its promise settles. */
function settle<T>(
  action: () => T | Promise<T>,
  then: (result: T) => void,
  failed: (error: Error) => void,
): void {
  let result: T | Promise<T>;
  try {
    result = action();
  } catch (error) {
    if (error instanceof FaultError) throw error;
    failed(error as Error);
    return;
  }
  if (result instanceof Promise) result.then(then, failed);
  else then(result);
}
