// Measures what the faults of a run achieved: outages, recovery times and leader changes. No verdict depends on it.
//
// An outage is a period in which no write succeeded (no operation, in a read-only workload), although clients were
// failing or waiting on most nodes. Without the second condition, clients that all wait for one paused node would look
// like an outage of the whole system. Faults that overlap share their outages and leader changes.

import type { FaultImpact, RunImpact } from '../../api/verdict.js';
import { firstIndex } from '../../base/binary-search.js';
import { NOT_JOINED, PROTOCOL_VIOLATION, REPLICA_CRASH } from '../../history/event.js';
import {
  type FaultWindow,
  type History,
  type LeaderSample,
  type Operation,
  plannedNodeOf,
  serviceCriterion,
  showsProgress,
} from '../../history/operation.js';
import { isWorkloadOperation } from './availability.js';

/** Shorter gaps between successes are not outages. */
const MIN_OUTAGE_NS = 100e6;
/** The latency from which an operation counts as blocked, even if it succeeded in the end. */
const BLOCKED_NS = 500e6;
/** How long after a recovery a new leader may be noticed. */
const LEADER_LAG_NS = 500e6;

/** Entries of `History.faults` that the nemesis did not cause. */
const incidents: ReadonlySet<string> = new Set([REPLICA_CRASH, PROTOCOL_VIOLATION, NOT_JOINED]);

/** An outage, in nanoseconds. */
export interface Outage {
  readonly from: number;
  readonly to: number;
  /** False if the workload ended first. */
  readonly hasEnded: boolean;
}

const toMs = (ns: number): number => Math.round(ns / 1e6);

/** Returns the outages of a workload, in order. */
export function outagesOf(workload: readonly Operation[]): Outage[] {
  const isProbe = serviceCriterion(workload.map(({ f, input }) => ({ f, value: input })));
  const probes = workload.filter(({ f, input }) => isProbe(f, input));
  const nodes = new Set(probes.map(plannedNodeOf));
  const successes = Float64Array.from(probes.filter(showsProgress), ({ completedAt }) => completedAt).sort();
  const endOf = ({ invokedAt, endedAt }: Operation): number =>
    Number.isFinite(endedAt) ? endedAt : invokedAt;
  const end = workload.reduce((latest, operation) => Math.max(latest, endOf(operation)), 0);
  const troubled = workload.filter(
    (operation) =>
      nodes.has(plannedNodeOf(operation)) &&
      (!showsProgress(operation) || operation.endedAt - operation.invokedAt >= BLOCKED_NS),
  );
  const outages: Outage[] = [];
  let current: Operation[] = [];
  let next = 0;
  for (let index = 0; index <= successes.length; index++) {
    const [start, to] = [successes[index - 1] ?? 0, successes[index] ?? end];
    if (to - start < MIN_OUTAGE_NS) continue;
    while ((troubled[next]?.invokedAt ?? Infinity) < to) current.push(troubled[next++] as Operation);
    current = current.filter(({ endedAt }) => endedAt > start);
    // The system may have been merely idle until the first of these operations.
    const from = Math.max(start, current[0]?.invokedAt ?? to);
    if (to - from >= MIN_OUTAGE_NS && new Set(current.map(plannedNodeOf)).size > nodes.size / 2)
      outages.push({ from, to, hasEnded: index < successes.length });
  }
  return outages;
}

/** Returns the times at which a node other than the previous leader took over. */
function changesIn(samples: readonly LeaderSample[]): number[] {
  const known = samples.filter(({ leader }) => leader !== null);
  return known
    .filter(({ leader }, index) => index > 0 && leader !== known[index - 1]?.leader)
    .map(({ time }) => time);
}

const overlapMs = (outages: readonly Outage[], from: number, to: number): number =>
  toMs(
    outages.reduce(
      (sum, outage) => sum + Math.max(0, Math.min(to, outage.to) - Math.max(from, outage.from)),
      0,
    ),
  );

function impactOfFault(
  { id, kind, from, to }: FaultWindow,
  outages: readonly Outage[],
  changes: readonly number[] | undefined,
): FaultImpact {
  const outageAt = (time: number): Outage | undefined => {
    const outage = outages[firstIndex(outages, (candidate) => candidate.to > time || !candidate.hasEnded)];
    return outage && outage.from <= time ? outage : undefined;
  };
  const lasting = outageAt(to);
  const recoveredAt = Math.max(to, lasting?.to ?? to);
  return {
    id,
    kind,
    // An outage starts with the last success, which precedes even the fault that causes it.
    duringOutage: from - (outageAt(from)?.from ?? from) >= MIN_OUTAGE_NS,
    unavailableMs: overlapMs(outages, from, recoveredAt),
    ...(lasting?.hasEnded !== false && to !== Infinity && { recoveryMs: toMs(recoveredAt - to) }),
    ...(changes && {
      leaderChanges: changes.filter((time) => time >= from && time <= recoveredAt + LEADER_LAG_NS).length,
    }),
  };
}

/**
 * Returns the impact of a history's faults, or undefined if it has none.
 * @param leaders the successive leaders of each shard; empty if they are unknown
 * @param firstFinalProcess the first process of the final phase, whose earlier polls look like workload operations
 */
export function measureImpact(
  history: History,
  leaders: readonly (readonly LeaderSample[])[],
  firstFinalProcess = Infinity,
): RunImpact | undefined {
  const faults = history.faults.filter(({ kind }) => !incidents.has(kind));
  const [first] = faults;
  if (!first) return undefined;
  const workload = history.operations.filter(
    (operation) => isWorkloadOperation(operation) && operation.process < firstFinalProcess,
  );
  const outages = outagesOf(workload).filter(({ to }) => to > first.from);
  const changes =
    leaders.length > 0 ? leaders.flatMap(changesIn).filter((time) => time >= first.from) : undefined;
  return {
    outages: outages.length,
    unavailableMs: overlapMs(outages, first.from, Infinity),
    ...(changes && { leaderChanges: changes.length }),
    faults: faults.map((fault) => impactOfFault(fault, outages, changes)),
  };
}
