import type { KnownFaults } from '../../api/fault.js';
import type { Plan } from '../../api/plan.js';
import type { Target } from '../../api/target.js';
import { Simulation, type SimulationOptions } from '../../cluster/simulation/simulation.js';
import type { Checkpoint } from '../../cluster/simulation/timeline.js';
import type { HistoryEvent } from '../../history/event.js';
import type { GroundTruthEvent } from '../../history/ground-truth.js';
import type { PolledTarget } from './final-phase.js';
import { scannerFor } from './log-scanner.js';
import { type Progress, runPlan } from './run-plan.js';

/** The result of a simulated run. */
export interface SimulatedRun {
  readonly events: readonly HistoryEvent[];
  /** Every write that reached a replica, in the order of arrival. */
  readonly groundTruth: readonly GroundTruthEvent[];
  /** Rolling hash of everything that happened in the cluster. */
  readonly hash: string;
  /** Number of times that replicas marked each of the target's probes. */
  readonly probes: Readonly<Record<string, number>>;
  /** The rolling hash before every thousandth happening. */
  readonly checkpoints: readonly Checkpoint[];
  /** Number of things that happened in the cluster: messages, timers, syncs and so on. */
  readonly eventCount: number;
}

export interface SimulateOptions extends SimulationOptions {
  /** Kinds of faults that the plan may have. Default: those that come with splitbrain. */
  readonly faults?: KnownFaults;
  readonly onEvent?: (event: HistoryEvent) => void;
  readonly onProgress?: (progress: Progress) => void;
  /** Milliseconds of virtual time after which the run is cut off; absent for a whole run. */
  readonly untilMs?: number | undefined;
  readonly signal?: AbortSignal;
}

/** Runs a plan on a simulated cluster. The same code and plan give the same events and the same hash. */
export async function simulate(
  plan: Plan,
  target: Pick<Target, 'start' | 'connect' | 'probes'> & PolledTarget,
  { faults, onEvent, onProgress, untilMs, signal, ...options }: SimulateOptions = {},
): Promise<SimulatedRun> {
  const events: HistoryEvent[] = [];
  const revealed: GroundTruthEvent[] = [];
  const probes = new Map((target.probes ?? []).map((name) => [name, 0]));
  const scanner = scannerFor(plan.failOnLog);
  const cluster = new Simulation(plan, target.start, {
    ...options,
    ...(scanner && {
      onLog(node, atMs, text) {
        scanner.add(node, text);
        options.onLog?.(node, atMs, text);
      },
    }),
    onProbe(name) {
      const count = probes.get(name) ?? (target.probes ? undefined : 0);
      if (count === undefined) {
        throw new Error(
          `There is no probe "${name}". The target's probes: ${[...probes.keys()].join(', ') || 'none'}.`,
        );
      }
      probes.set(name, count + 1);
    },
    onGroundTruth: (one) => {
      revealed.push(one as GroundTruthEvent);
      options.onGroundTruth?.(one);
    },
  });
  await cluster.start();
  const record = (event: HistoryEvent): void => {
    events.push(event);
    onEvent?.(event);
  };
  await runPlan({
    plan,
    cluster,
    target,
    onEvent: record,
    untilMs,
    ...(faults && { faults }),
    ...(onProgress && { onProgress }),
    ...(signal && { signal }),
  });
  if (scanner) record(scanner.eventAfter(events.at(-1)));
  return {
    events,
    groundTruth: revealed,
    hash: cluster.hash,
    probes: Object.fromEntries(probes),
    checkpoints: cluster.checkpoints,
    eventCount: cluster.events,
  };
}
