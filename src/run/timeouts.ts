import type { Cluster } from '../api/cluster.js';
import type { Plan } from '../api/plan.js';
import type { Target } from '../api/target.js';

/**
 * Minimum number of round trips that a client waits for an answer. The plan's timeout of a second is meant for nodes that
 * answer within 10 ms.
 */
const ROUND_TRIPS = 100;

/** Maximum factor by which the plan's timeout is extended, however slow the nodes are. */
const MAX_TIMES = 10;

/** The speed of a cluster, and the timeout of its clients. */
export interface ClientPatience {
  /** Absent in simulation, where the timeout is that of the plan. */
  readonly roundTripMs?: number;
  /** The plan's timeout, or a longer one if the nodes answer slowly. */
  readonly operationTimeoutMs: number;
}

/** Measures how quickly the nodes of a real cluster answer, and returns a timeout in proportion. */
export async function scaleClientTimeout(
  cluster: Pick<Cluster, 'roundTripMs'>,
  { operationTimeoutMs }: Pick<Plan, 'operationTimeoutMs'>,
): Promise<ClientPatience> {
  if (!cluster.roundTripMs) return { operationTimeoutMs };
  const roundTripMs = Number((await cluster.roundTripMs()).toFixed(3));
  const needed = Math.min(Math.ceil(roundTripMs * ROUND_TRIPS), operationTimeoutMs * MAX_TIMES);
  return { roundTripMs, operationTimeoutMs: Math.max(operationTimeoutMs, needed) };
}

/**
 * Longest round trip, in milliseconds, for which the default timeouts between replicas suffice: a tenth of an election's.
 * Longer ones than needed would leave a run without a leader for much of its time.
 */
const LONGEST_ROUND_TRIP_MS = 30;

/** Longer timeouts between replicas, and after the faults, for a slow cluster. */
export interface ReplicaPatience {
  /** Values for the target's `timeouts`. */
  readonly timeouts: Readonly<Record<string, number>>;
  readonly quiescenceMs: number;
}

/**
 * Returns timeouts in proportion to the round trip. Returns undefined if the nodes answer quickly, or if the plan has
 * another value than the default for any of the timeouts: they only work together.
 */
export function scaleReplicaTimeouts(
  { timeouts = [], options }: Pick<Target, 'timeouts' | 'options'>,
  plan: Pick<Plan, 'nodes' | 'options' | 'quiescenceMs'>,
  roundTripMs = 0,
): ReplicaPatience | undefined {
  const times = Math.min(roundTripMs / LONGEST_ROUND_TRIP_MS, MAX_TIMES);
  if (times <= 1 || timeouts.length === 0) return undefined;
  const usual = options(plan.nodes.length).parse({});
  if (timeouts.some((name) => plan.options[name] !== usual[name])) return undefined;
  return {
    timeouts: Object.fromEntries(timeouts.map((name) => [name, Math.ceil(Number(usual[name]) * times)])),
    quiescenceMs: Math.ceil(plan.quiescenceMs * times),
  };
}
