/** Operations in columns, in order of invocation. Times are in nanoseconds. */
export interface Columns {
  /** `Operation.index`, as the difference to the operation before. */
  readonly index: number[];
  readonly lane: number[];
  readonly process: number[];
  /** Position of the operation's name in `kinds`. */
  readonly f: number[];
  /** Position of the key in `keys`, or a list of several. */
  readonly keys: (number | readonly number[])[];
  /** The operation in words, such as `write x=17`. */
  readonly what: string[];
  /** Outcome: 0 ok, 1 fail, 2 info. */
  readonly type: number[];
  /** Invocation time, as the difference to the operation before. */
  readonly invoked: number[];
  /** Duration; -1 when the client never stopped waiting. */
  readonly duration: number[];
  /** Position of the node in `nodes`; -1 when unknown. */
  readonly node: number[];
  /** Position of the error in `errors`; -1 when there is none. */
  readonly error: number[];
}

/** The effect of a fault on nodes and links, which are numbers in `PageCluster.names`. */
export interface FaultEffect {
  /**
   * Kind of the effect. `hinder`: messages are late or lost. `trouble`: something else, described by the fault's kind.
   */
  readonly does: 'cut' | 'hinder' | 'down' | 'paused' | 'clock' | 'trouble';
  /** Directed links, each from one node to another. */
  readonly links: readonly (readonly number[])[];
  readonly nodes: readonly number[];
  readonly clock?: { readonly offsetMs: number; readonly driftPpm: number; readonly periodMs: number };
}

/** Metrics that nodes reported, in columns, in order of time. */
export interface PageMetrics {
  /** Names of the metrics. */
  readonly names: readonly string[];
  /** Times in nanoseconds. */
  readonly at: readonly number[];
  readonly node: readonly number[];
  /** Position of the metric's name in `names`. */
  readonly name: readonly number[];
  /** Value from this time on; null when the metric was taken back. */
  readonly value: readonly (number | null)[];
}

/** How far nodes are behind others, in columns, in order of time. */
export interface PageBehind {
  /** The unit that is counted: `entry` or `key`. */
  readonly unit: string;
  /** Times in nanoseconds. */
  readonly at: readonly number[];
  readonly node: readonly number[];
  /** Number of units from this time on. */
  readonly count: readonly number[];
  /** Time in nanoseconds since which another node has had something that this one lacks. */
  readonly since: readonly number[];
}

/** The nodes, as far as they are known. */
export interface PageCluster {
  /** Names of the replicas, followed by `clients`. */
  readonly names: readonly string[];
  readonly metrics: PageMetrics;
  readonly behind: PageBehind;
  /** Offset and drift of each replica's clock at the start. */
  readonly clocks: readonly { readonly offsetMs: number; readonly driftPpm: number }[];
}

/** Points of a plot, in columns. */
export interface PagePoints {
  /** Times in nanoseconds since the start of the run, ascending. */
  readonly at: readonly number[];
  /** Durations in nanoseconds. */
  readonly ns: readonly number[];
  /** The subject of each point: a node's number or an operation's position. */
  readonly of: readonly number[];
  /** Sampling interval: 1 when all points are included, 10 when only every tenth is. */
  readonly every: number;
}

/** A fault for the page. */
export interface PageFault {
  readonly kind: string;
  readonly text: string;
  readonly from: number;
  /** Time at which it ended in nanoseconds; null when it never did. */
  readonly to: number | null;
  readonly effect?: FaultEffect;
}

/** The data that `renderReport` passes to the page's script. */
export interface PageData {
  readonly endedAt: number;
  readonly lanes: readonly { readonly label: string; readonly final: boolean }[];
  readonly columns: Columns;
  readonly kinds: readonly string[];
  readonly keys: readonly string[];
  readonly nodes: readonly string[];
  readonly errors: readonly string[];
  readonly faults: readonly PageFault[];
  /** `Operation.index` of the operations that belong to an anomaly. */
  readonly marked: readonly number[];
  readonly cluster?: PageCluster;
  readonly lag: PagePoints;
  readonly stale: PagePoints;
  /** Times in nanoseconds at which the failure became likely. */
  readonly turns?: readonly number[];
  /** Nanoseconds after an acknowledgement from which fewer than 1 % of reads were predicted to miss the write. */
  readonly predictedFresh?: number;
}

/** Returns by how many milliseconds a node's wall clock is ahead at a time in nanoseconds; negative when it is behind. */
export function clockOffset(
  node: number,
  ns: number,
  { clocks }: PageCluster,
  faults: readonly PageFault[],
): number {
  const fault = faults.findLast(
    ({ effect, from, to }) =>
      effect?.clock && effect.nodes.includes(node) && from <= ns && ns < (to ?? Infinity),
  );
  if (fault?.effect?.clock) {
    const { offsetMs, driftPpm, periodMs } = fault.effect.clock;
    const sinceMs = (ns - fault.from) / 1e6;
    if (periodMs > 0) return Math.floor(sinceMs / periodMs) % 2 === 0 ? offsetMs : 0;
    return offsetMs + (sinceMs * driftPpm) / 1e6;
  }
  // A fault that ends sets the clock right.
  const healed = faults.some(
    ({ effect, to }) => effect?.clock && effect.nodes.includes(node) && to !== null && to <= ns,
  );
  const { offsetMs = 0, driftPpm = 0 } = (healed ? undefined : clocks[node]) ?? {};
  return offsetMs + ((ns / 1e6) * driftPpm) / 1e6;
}

/** Returns whether any clock is ever wrong. */
export function clocksGoWrong({ clocks }: PageCluster, faults: readonly PageFault[]): boolean {
  return (
    faults.some(({ effect }) => effect?.clock) ||
    clocks.some(({ offsetMs, driftPpm }) => offsetMs !== 0 || driftPpm !== 0)
  );
}
