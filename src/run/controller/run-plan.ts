import type { Client, Completion } from '../../api/client.js';
import type { Cluster } from '../../api/cluster.js';
import type { KnownFaults } from '../../api/fault.js';
import { defaultFinalRounds, type Plan, type PlannedFault, type PlannedOperation } from '../../api/plan.js';
import type { Target } from '../../api/target.js';
import { type HistoryEvent, QUORUM_READERS } from '../../history/event.js';
import { RECOVERY_MS } from '../../nemesis/minority.js';
import { builtInFaults } from '../../nemesis/registry.js';
import { type PolledTarget, runFinalPhase } from './final-phase.js';
import { Nemesis } from './nemesis.js';
import { PlanClock } from './plan-clock.js';
import { RecoveryProber } from './recovery-prober.js';
import { Recorder, Session } from './session.js';

/** The phases of a run, in order. */
export type Phase = 'faults' | 'healing' | 'quiet' | 'final reads';

/** Progress of a run. */
export interface Progress {
  readonly phase: Phase;
  /** Nanoseconds since the operations began, in the cluster's time. */
  readonly atNs: number;
  readonly events: number;
}

export interface RunPlanOptions {
  readonly plan: Plan;
  /** The cluster, already started. */
  readonly cluster: Cluster;
  readonly target: Pick<Target, 'connect'> & PolledTarget;
  /** Kinds of faults that the plan may have. Default: those that come with splitbrain. */
  readonly faults?: KnownFaults;
  /** Called with each event as it happens, in order. */
  readonly onEvent: (event: HistoryEvent) => void;
  readonly onProgress?: (progress: Progress) => void;
  /**
   * Milliseconds after which the run ends, whatever is still to come: operations stay without an answer, and the final phase
   * is left out. Absent for a whole run.
   */
  readonly untilMs?: number | undefined;
  readonly signal?: AbortSignal;
}

/**
 * Runs a plan on a started cluster: operations under faults, then healing, a quiet period, and final reads through
 * every node (of each replica's own state and then of every key, for example). Rejects with the signal's reason when it
 * is aborted.
 */
export async function runPlan(options: RunPlanOptions): Promise<void> {
  const { plan, cluster, target, faults = builtInFaults, onEvent, onProgress, untilMs, signal } = options;
  const beganAt = cluster.now();
  const prober = new RecoveryProber(plan);
  const recorder = new Recorder(
    () => cluster.now() - beganAt,
    (event) => {
      prober.observe(event);
      onEvent(event);
    },
  );
  const clock = new PlanClock(cluster, plan.lockstep ?? false);
  const nemesis = new Nemesis(cluster, clock, recorder, faults);
  cluster.onCrash((node, why) => nemesis.crashed(node, why));
  cluster.onProtocolViolation?.((node, what) => nemesis.broke(node, what));
  let phase: Phase = 'faults';
  const openSession = (process: number): Session =>
    new Session(cluster, connectTo(plan, cluster, target), recorder, process, plan.nodes.length);
  const questions: QuorumQuestions = {
    plan,
    clock,
    sessionFor: (node) => openSession(QUORUM_READERS + plan.nodes.indexOf(node)),
  };

  const running = cluster.run(
    (finish) => {
      nemesis.start(plan.faults, (fault, heal) => askQuorum(questions, fault, heal));
      driveClients(plan, cluster, clock, target, recorder, () => {
        phase = 'healing';
        prober.stopWatching();
        nemesis.whenAllHealed(() =>
          nemesis.whenAllJoined(() => {
            phase = 'quiet';
            cluster.after(plan.quiescenceMs, () => {
              phase = 'final reads';
              runFinalPhase({ plan, cluster, target, recorder, openSession }, () =>
                prober.probe(cluster, connectTo(plan, cluster, target), recorder, finish),
              );
            });
          }),
        );
      });
      if (untilMs !== undefined) cluster.after(untilMs, finish);
    },
    {
      ...(signal && { signal }),
      onSlice: () => onProgress?.({ phase, atNs: cluster.now() - beganAt, events: recorder.count }),
    },
  );
  // A run that is cut off during a poll keeps the events of that poll.
  await running.finally(() => recorder.release({ final: false }));
}

/** Lets every client invoke its operations. Calls back when the time limit has passed and all clients have finished. */
function driveClients(
  plan: Plan,
  cluster: Cluster,
  clock: PlanClock,
  target: Pick<Target, 'connect'>,
  recorder: Recorder,
  done: () => void,
): void {
  const limits = { timeoutMs: plan.operationTimeoutMs };
  let waiting = plan.clients.length + 1;
  const arrive = (): void => {
    if (--waiting === 0) done();
  };
  // The phase always lasts its whole time, even with few operations, because the faults do.
  clock.after(plan.timeLimitMs, arrive);
  for (const [process, { operations, user }] of plan.clients.entries()) {
    const session = new Session(
      cluster,
      connectTo(plan, cluster, target),
      recorder,
      process,
      plan.clients.length,
      user,
    );
    // These functions serve all operations of the client, so that none is made for each.
    let position = -1;
    const invoke = (): void => session.invoke(operations[position] as PlannedOperation, limits, ended);
    const ended = ({ type, value }: Completion): void => next(type === 'ok' && value !== null);
    const next = (found: boolean): void => {
      const operation = operations[++position];
      const { elapsedMs } = clock;
      if (!operation || elapsedMs >= plan.timeLimitMs) arrive();
      else if (operation.ifFound && !found) next(false);
      else if (operation.atMs > elapsedMs) clock.after(operation.atMs - elapsedMs, invoke);
      else invoke();
    };
    next(false);
  }
}

/** Returns a function that makes the client of a process. */
function connectTo(
  plan: Plan,
  cluster: Cluster,
  target: Pick<Target, 'connect'>,
): (process: number) => Client {
  const { options, nodes, workload, keys, clients } = plan;
  return (process) =>
    target.connect({
      options,
      nodes,
      workload,
      keys,
      process,
      client: process % Math.max(1, clients.length),
      nowMs: () => cluster.now() / 1e6,
    });
}

/** Pause before a question that was not answered is asked again. */
const PAUSE_MS = 100;

/** Returns the nodes that a fault leaves intact while it breaks all but a quorum; none for other kinds of faults. */
function quorumLeft({ nodes }: Plan, { kind, nodes: broken }: PlannedFault): readonly string[] {
  if (kind !== 'minority' || !Array.isArray(broken)) return [];
  return nodes.filter((node) => !(broken as readonly unknown[]).includes(node));
}

/** Context in which the nodes of a quorum are asked. */
export interface QuorumQuestions {
  readonly plan: Plan;
  readonly clock: PlanClock;
  /** Returns a session that asks one node. */
  readonly sessionFor: (node: string) => Session;
}

/**
 * Asks each node of the quorum for each key, as in the final phase, while a fault leaves only a quorum intact. A
 * question is repeated until it is answered. Every key is asked for twice: at once, when a new leader may just be
 * elected, and again when the quorum has had time to recover. Once all are answered, the fault is healed before its
 * time, because there is nothing left to wait for. All guarantees judge the answers, `liveness` among them.
 */
export function askQuorum(
  { plan, clock, sessionFor }: QuorumQuestions,
  fault: PlannedFault,
  heal: () => void,
): void {
  const nodes = quorumLeft(plan, fault);
  const question = (plan.final ?? defaultFinalRounds).find(({ each }) => each === 'key');
  if (nodes.length === 0 || !question) return;
  const recoveredMs = clock.elapsedMs + RECOVERY_MS;
  const endMs = clock.elapsedMs + fault.durationMs;
  let waiting = nodes.length;
  const ask = (session: Session, node: string, index: number): void => {
    if (clock.elapsedMs >= endMs) return;
    const key = plan.keys[index];
    if (key === undefined) {
      const waitMs = recoveredMs - clock.elapsedMs;
      if (waitMs > 0) clock.after(waitMs, () => ask(session, node, 0));
      else if (--waiting === 0) heal();
      return;
    }
    const operation = { atMs: 0, node, f: question.f, key, value: null };
    session.invoke(operation, { timeoutMs: plan.operationTimeoutMs }, ({ type }) => {
      if (type === 'ok') ask(session, node, index + 1);
      else clock.after(PAUSE_MS, () => ask(session, node, index));
    });
  };
  for (const node of nodes) ask(sessionFor(node), node, 0);
}
