import type { Value } from '../history/event.js';
import type { Guarantee } from './checker.js';
import type { Regions } from './regions.js';
import type { Requirements } from './verdict.js';

/** One operation that a client will invoke. */
export interface PlannedOperation {
  /** Milliseconds after the start of the run; the operation is invoked later if its client is still busy. */
  readonly atMs: number;
  /** Name of the node that the client sends it to. */
  readonly node: string;
  readonly f: string;
  readonly key?: string;
  readonly value: Value;
  /**
   * Present when the operation is skipped unless the client's previous one returned a result, as an answer needs a
   * question.
   */
  readonly ifFound?: true;
}

/** A client: a sequential caller. Its first process number is its position in the plan. */
export interface PlannedClient {
  /** Name of the user whose device the client is, where users have several. */
  readonly user?: string;
  readonly operations: readonly PlannedOperation[];
}

/** A round of the final phase: an operation that all nodes are asked at once. */
export interface FinalRound {
  readonly f: string;
  /** `key`: once for each key; `node`: once for each node. */
  readonly each: 'key' | 'node';
  /** True to repeat each operation until it returns the same result twice, as a poll does at the end of a log. */
  readonly untilUnchanged?: true | undefined;
}

/**
 * The rounds of the final phase: first the state of each replica, before reads can repair it, then a read of every key.
 */
export const defaultFinalRounds: readonly FinalRound[] = [
  { f: 'inspect', each: 'node' },
  { f: 'read', each: 'key' },
];

/** A fault with its time and duration, and the fields of its kind. */
export interface PlannedFault {
  /** Unique name in the plan, such as `partition-2`. */
  readonly id: string;
  readonly kind: string;
  readonly atMs: number;
  readonly durationMs: number;
  readonly [field: string]: Value;
}

/**
 * Distributions of the latency that is added to the minimum. None finds every bug soonest; each is the best for some.
 * - `uniform`: drawn for each message, up to twice the mean.
 * - `per-client`: like `uniform` between nodes, but each client has a mean of its own to and from each node.
 * - `per-link`: each directed link has a mean of its own.
 * - `heavy-tailed`: drawn for each message; most are fast, a few very slow (at most 22 times the mean).
 */
export const latencyPolicies = ['uniform', 'per-client', 'per-link', 'heavy-tailed'] as const;

export type LatencyPolicy = (typeof latencyPolicies)[number];

/** Behaviour of the simulated network. Real clusters use a real one. */
export interface NetworkPlan {
  /** Minimum latency of every message. */
  readonly minLatencyMs: number;
  /** Mean of the latency that is added to the minimum. */
  readonly meanLatencyMs: number;
  readonly latency: LatencyPolicy;
  /** Probabilities in [0, 1] that a message between nodes is lost, or delivered twice. */
  readonly loss: number;
  readonly duplication: number;
  /** True if messages on one link may overtake each other. */
  readonly reordering: boolean;
}

/** A node's wall clock at the start of a simulation: its offset, and its drift in parts per million. */
export interface ClockPlan {
  readonly offsetMs: number;
  readonly driftPpm: number;
}

/** Time that simulated disks take for a sync. */
export interface DiskPlan {
  readonly minSyncMs: number;
  readonly maxSyncMs: number;
}

/** Settings from which a plan was drawn, beside its seed. Reports show them, and a run can be repeated with them. */
export interface PlanSettings {
  /** Operations per second, all clients together. */
  readonly rate: number;
  readonly concurrency: number;
  /** Kinds of faults. */
  readonly faults: readonly string[];
  /** Mean pause between two faults of one kind, and mean duration of a fault. */
  readonly faultIntervalMs: number;
  readonly faultDurationMs: number;
  /** All of the workload's knobs with their values. */
  readonly workloadOptions: { readonly [name: string]: Value };
}

/** Everything random about a run, decided before it starts. */
export interface Plan extends Requirements {
  readonly version: 1;
  readonly seed: string;
  readonly target: string;
  readonly workload: string;
  /**
   * Modules that target, workload and faults came from: paths relative to the working directory, or names of packages.
   * Absent when all of them come with splitbrain.
   */
  readonly modules?: readonly string[];
  /** Names of the nodes, in order: `n1`, `n2`, … */
  readonly nodes: readonly string[];
  /** Where the nodes are; absent if that makes no difference. */
  readonly regions?: Regions;
  /** Number of messages that each node can process in a second; absent for no limit. Only simulations have one. */
  readonly capacity?: number;
  /** All of the target's options with their values. */
  readonly options: { readonly [name: string]: Value };
  /** Names of the planted bugs that are active. */
  readonly bugs: readonly string[];
  /** Time within which clients invoke operations and faults happen. */
  readonly timeLimitMs: number;
  /** Time after which a client gives up waiting for an operation. */
  readonly operationTimeoutMs: number;
  /** Pause between the end of all faults and the final reads. */
  readonly quiescenceMs: number;
  /**
   * True if the plan's time stops while the nemesis works, so that operations planned after a fault also come after it on
   * a real cluster. In simulation the nemesis takes no time.
   */
  readonly lockstep?: boolean;
  /** Megabytes of memory that each container may use on the docker cluster; absent for the default. */
  readonly containerMemoryMb?: number | undefined;
  /** Image on which those of the servers are built; absent for the target's own. */
  readonly image?: string | undefined;
  /** Version of the servers, one of those that the target offers; absent for its default. */
  readonly targetVersion?: string | undefined;
  /** Minimum number of chances to fail that a guarantee needs before it counts as kept. */
  readonly minEvidence: number;
  /** Guarantees whose violation is a failure even if the target does not promise them; absent when there are none. */
  readonly required?: readonly Guarantee[];
  /** Claims that need not be checked if the workload cannot check them; absent when there are none. */
  readonly allowUnchecked?: readonly Guarantee[];
  /** The keys that are read in the final phase. */
  readonly keys: readonly string[];
  /** Rounds of the final phase, in plans that were made before all workloads used `askedInTheEnd`. */
  readonly final?: readonly FinalRound[];
  readonly clients: readonly PlannedClient[];
  readonly faults: readonly PlannedFault[];
  readonly network: NetworkPlan;
  readonly clocks: { readonly [node: string]: ClockPlan };
  readonly disk: DiskPlan;
  readonly settings: PlanSettings;
}
