import type { Cluster } from '../cluster/cluster.js';
import { type HistoryEvent, QUORUM_READERS } from '../history/event.js';
import { type FinalRound, type Plan, type PlannedOperation, askedInTheEnd } from '../plan/plan.js';
import type { KnownFaults } from '../nemesis/fault.js';
import { builtInFaults } from '../nemesis/registry.js';
import type { Client, Completion, Target } from '../../targets/target.js';
import { firstFinalProcess } from './client-name.js';
import { askQuorum, type QuorumQuestions } from './ask-quorum.js';
import { Nemesis } from './nemesis.js';
import { PlanClock } from './plan-clock.js';
import { Recorder } from './recorder.js';
import { Session } from './session.js';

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
  readonly target: Pick<Target, 'connect'>;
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

/** Maximum number of times that a question of the final phase is repeated, and the pause between two attempts. */
const FINAL_TRIES = 10;
const FINAL_PAUSE_MS = 500;

/**
 * Runs a plan on a started cluster: operations under faults, then healing, a quiet period, and final reads through
 * every node (of each replica's own state and then of every key, for example). Rejects with the signal's reason when it
 * is aborted.
 */
export async function runPlan(options: RunPlanOptions): Promise<void> {
  const { plan, cluster, target, faults = builtInFaults, onEvent, onProgress, untilMs, signal } = options;
  const beganAt = cluster.now();
  const recorder = new Recorder(() => cluster.now() - beganAt, onEvent);
  const clock = new PlanClock(cluster, plan.inStep ?? false);
  const nemesis = new Nemesis(cluster, clock, recorder, faults);
  cluster.onCrash((node, why) => nemesis.crashed(node, why));
  cluster.onBreach?.((node, what) => nemesis.broke(node, what));
  let phase: Phase = 'faults';
  const questions: QuorumQuestions = {
    plan,
    clock,
    sessionFor(node) {
      const process = QUORUM_READERS + plan.nodes.indexOf(node);
      return new Session(cluster, connectTo(plan, cluster, target), recorder, process, plan.nodes.length);
    },
  };

  await cluster.run(
    (finish) => {
      nemesis.start(plan.faults, (fault, heal) => askQuorum(questions, fault, heal));
      driveClients(plan, cluster, clock, target, recorder, () => {
        phase = 'healing';
        nemesis.whenAllHealed(() =>
          nemesis.whenAllJoined(() => {
            phase = 'quiet';
            cluster.after(plan.quietMs, () => {
              phase = 'final reads';
              readFinalState(plan, cluster, target, recorder, finish);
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

function readFinalState(
  plan: Plan,
  cluster: Cluster,
  target: Pick<Target, 'connect'>,
  recorder: Recorder,
  done: () => void,
): void {
  const first = firstFinalProcess(plan);
  const sessions = plan.nodes.map((node, at) => ({
    node,
    session: new Session(cluster, connectTo(plan, cluster, target), recorder, first + at, plan.nodes.length),
  }));
  const settings = { timeoutMs: plan.operationTimeoutMs, final: true as const };
  const atEveryNode = (operationsFor: (node: string) => PlannedOperation[], then: () => void): void => {
    let waiting = sessions.length;
    for (const { node, session } of sessions) {
      const operations = operationsFor(node);
      const next = (position: number, triesLeft: number): void => {
        const operation = operations[position];
        if (!operation) {
          if (--waiting === 0) then();
          return;
        }
        session.invoke(operation, settings, ({ type }) => {
          if (type === 'ok' || triesLeft === 0) next(position + 1, FINAL_TRIES);
          else cluster.after(FINAL_PAUSE_MS, () => next(position, triesLeft - 1));
        });
      };
      next(0, FINAL_TRIES);
    }
  };
  const rounds = plan.final ?? askedInTheEnd;
  const ask = (round: number): void => {
    const question = rounds[round];
    if (question)
      atEveryNode(
        (node) => questionsOf(question, node, plan.keys),
        () => ask(round + 1),
      );
    else done();
  };
  ask(0);
}

/** Returns the operations that one node is asked for in a round of the final phase. */
function questionsOf({ f, each }: FinalRound, node: string, keys: readonly string[]): PlannedOperation[] {
  if (each === 'node') return [{ atMs: 0, node, f, value: null }];
  return keys.map((key) => ({ atMs: 0, node, f, key, value: null }));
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
