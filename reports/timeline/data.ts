// The data that a report embeds for its timeline. It is stored in columns, so that a page with a million operations stays
// small and opens quickly. All times are nanoseconds since the start of the run.
//
// This file has the types that both the writer and the browser app use. encode.ts writes the data, using lanes.ts,
// cluster.ts, lag.ts and packing.ts, and html/app/run-data.ts reads it.

/** A row of the timeline. Its operations never overlap. */
export interface Lane {
  readonly label: string;
  /** True for the rows of final reads, which belong to no client. */
  readonly final: boolean;
}

/** The error of a wall clock. */
interface ClockError {
  readonly offsetMs: number;
  readonly driftPpm: number;
}

/** The effect of a fault. Nodes are indexes into `PageCluster.names`. */
export interface FaultEffect {
  /** `degraded` links delay or lose messages. An `other` effect is shown by the name of its fault. */
  readonly type: 'partitioned' | 'degraded' | 'down' | 'paused' | 'clock' | 'other';
  /** Directed links as pairs of nodes. */
  readonly links: readonly (readonly number[])[];
  readonly nodes: readonly number[];
  readonly clock?: ClockError & { readonly periodMs: number };
}

/** A fault, or another action of the nemesis. */
export interface PageFault {
  readonly kind: string;
  readonly text: string;
  readonly from: number;
  /** The time at which it was healed, or null if it never was. */
  readonly to: number | null;
  readonly effect?: FaultEffect;
}

/** A value that changes over time. Each value applies from the time with the same index until the next one. */
export interface Series<T> {
  readonly times: readonly number[];
  readonly values: readonly T[];
}

/** The state of the nodes over time. All lists other than `names` have one entry per replica. */
export interface PageCluster {
  /** Names of the replicas, followed by `clients`. */
  readonly names: readonly string[];
  /** The metrics that each replica reported. A null value means that the metric was cleared. */
  readonly metrics: readonly (readonly (Series<number | null> & { readonly name: string })[])[];
  /** How many entries or keys each replica is missing, and since when another replica has had the oldest of them. */
  readonly backlogs: readonly Series<readonly [count: number, since: number]>[];
  readonly backlogUnit: 'entry' | 'key';
  /** The clocks at the start of the run. */
  readonly clocks: readonly ClockError[];
}

/** The points of a scatter plot, in order of time. */
export interface PagePoints {
  readonly times: readonly number[];
  readonly durations: readonly number[];
  /** What each point belongs to: the index of a node or the position of an operation. */
  readonly owners: readonly number[];
  /** Sampling interval: 1 if all points are included, 10 if only every tenth is. */
  readonly every: number;
}

/** Everything but the operations, which follow as packed columns that refer to these lists by index. */
export interface PageData {
  readonly endedAt: number;
  readonly lanes: readonly Lane[];
  readonly kinds: readonly string[];
  readonly keyNames: readonly string[];
  readonly nodes: readonly string[];
  readonly errors: readonly string[];
  readonly faults: readonly PageFault[];
  readonly cluster?: PageCluster | undefined;
  readonly lag: PagePoints;
  readonly stale: PagePoints;
  /** Times at which the failure became likely. */
  readonly turningPoints: readonly number[];
  /** Time after an acknowledgment from which fewer than 1% of reads are predicted to miss the write. */
  readonly predictedFresh?: number | undefined;
}

/** The outcomes of operations, in the order of their codes. */
export const OUTCOMES = ['ok', 'fail', 'info'] as const;

/** Returns whether a fault is active at a time. */
export const isActive = ({ from, to }: PageFault, time: number): boolean =>
  from <= time && time < (to ?? Infinity);

/** Returns how many milliseconds a node's wall clock is ahead at a time. The result is negative if it is behind. */
export function clockOffset(
  node: number,
  time: number,
  { clocks }: PageCluster,
  faults: readonly PageFault[],
): number {
  const clockFaults = faults.filter(({ effect }) => effect?.clock && effect.nodes.includes(node));
  const active = clockFaults.findLast((fault) => isActive(fault, time));
  // Healing a clock fault also corrects the initial error.
  const initial = clockFaults.some(({ to }) => to !== null && to <= time) ? undefined : clocks[node];
  const { offsetMs = 0, driftPpm = 0, periodMs = 0 } = { ...(active?.effect?.clock ?? initial) };
  const elapsedMs = (time - (active?.from ?? 0)) / 1e6;
  if (periodMs > 0) return Math.floor(elapsedMs / periodMs) % 2 === 0 ? offsetMs : 0;
  return offsetMs + (elapsedMs * driftPpm) / 1e6;
}

/** Returns whether any clock is ever wrong. */
export function hasClockSkew({ clocks }: PageCluster, faults: readonly PageFault[]): boolean {
  return (
    faults.some(({ effect }) => effect?.clock) ||
    clocks.some(({ offsetMs, driftPpm }) => offsetMs !== 0 || driftPpm !== 0)
  );
}
