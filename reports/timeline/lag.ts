// Computes replication lag, replication backlogs and the staleness of reads over time. Lag and backlog come from the log
// positions that replicas report or, for stores without a replicated log, from the ground truth of a simulation.

import { firstIndex } from '../../src/base/binary-search.js';
import { groupBy } from '../../src/base/collections.js';
import { compareVersions, type GroundTruthEvent } from '../../src/history/ground-truth.js';
import { formatJson } from '../../src/history/json.js';
import type { Operation } from '../../src/history/operation.js';
import { metricsByShard, type ReplicaMetric } from '../model/metrics.js';
import type { PagePoints } from './data.js';

/** How far a replica is behind the others, from some time on. */
export interface Backlog {
  readonly node: string;
  /** Time in nanoseconds. */
  readonly time: number;
  /** Number of log entries or keys for which another replica has newer data. */
  readonly count: number;
  /** Time in nanoseconds at which another replica first had the oldest of that data. */
  readonly since: number;
}

type Version = GroundTruthEvent['version'];
type Sample = readonly [time: number, duration: number, owner: number];

/** Maximum number of points in a plot. More would only hide each other and enlarge the page. */
const MAX_POINTS = 20_000;
/** Number of recent versions that are remembered per key. */
const MAX_VERSIONS = 101;

/** Returns whether replicas report their positions in a replicated log. */
export const hasLogPositions = (metrics: readonly ReplicaMetric[]): boolean =>
  metricsByShard(metrics, 'position').size > 0;

/**
 * Replays the positions that replicas reported for one log. After each report, it yields the current positions and the
 * first appearance of each entry. An entry is forgotten if the replica that had it first rolls it back.
 */
function* replayLog(reports: readonly ReplicaMetric[]) {
  const positions = new Map<string, number>();
  const firstSeen = new Map<number, ReplicaMetric>();
  for (const report of reports) {
    const { node, time, value: position } = report;
    if (position === null) continue;
    const previous = positions.get(node) ?? 0;
    positions.set(node, position);
    const head = Math.max(...positions.values());
    for (let entry = previous + 1; entry <= position; entry++)
      if (!firstSeen.has(entry)) firstSeen.set(entry, report);
    for (let entry = previous; entry > position; entry--) {
      if (entry > head || firstSeen.get(entry)?.node === node) firstSeen.delete(entry);
    }
    yield { node, time, position, previous, head, positions, firstSeen };
  }
}

/** Returns how many log entries each replica is behind the most advanced one, summed over all shards. */
export function backlogByPosition(metrics: readonly ReplicaMetric[]): Backlog[] {
  const changes: (Backlog & { readonly shard: string })[] = [];
  for (const [shard, reports] of metricsByShard(metrics, 'position')) {
    const counts = new Map<string, number>();
    for (const { node: reporter, time, head, positions, firstSeen } of replayLog(reports)) {
      for (const [node, position] of positions) {
        const count = head - position;
        if (counts.get(node) === count && node !== reporter) continue;
        counts.set(node, count);
        changes.push({ shard, node, time, count, since: firstSeen.get(position + 1)?.time ?? time });
      }
    }
  }
  const current = new Map<string, Map<string, Backlog>>();
  return changes
    .sort((a, b) => a.time - b.time)
    .map((change) => {
      const { node, time, shard } = change;
      const shards = current.get(node) ?? new Map<string, Backlog>();
      current.set(node, shards.set(shard, change));
      const behind = [...shards.values()].filter(({ count }) => count > 0);
      const count = behind.reduce((sum, backlog) => sum + backlog.count, 0);
      return { node, time, count, since: Math.min(time, ...behind.map(({ since }) => since)) };
    });
}

/** Returns the number of keys for which each replica is missing the newest version. */
export function backlogByKey(groundTruth: readonly GroundTruthEvent[]): Backlog[] {
  const nodes = [...new Set(groundTruth.map(({ node }) => node))];
  const replicas = nodes.map((node) => ({
    node,
    versions: new Map<string, Version>(),
    missingSince: new Map<string, number>(),
  }));
  const recentByKey = new Map<string, GroundTruthEvent[]>();
  const latest = new Map<string, Backlog>();
  const isNewer = (version: Version, than: Version | undefined): boolean =>
    !than || compareVersions(version, than) > 0;
  const backlogs: Backlog[] = [];
  for (const event of groundTruth) {
    const { at: time, key, version } = event;
    const recent = recentByKey.get(key) ?? [];
    const isNewest = isNewer(version, recent.at(-1)?.version);
    if (isNewest) recent.push(event);
    if (recent.length > MAX_VERSIONS) recent.shift();
    recentByKey.set(key, recent);
    for (const { node, versions, missingSince } of replicas) {
      if (node !== event.node && !isNewest) continue;
      if (node === event.node && isNewer(version, versions.get(key))) versions.set(key, version);
      const missed =
        recent[recent.findLastIndex((candidate) => !isNewer(candidate.version, versions.get(key))) + 1];
      if (missed) missingSince.set(key, missed.at);
      else missingSince.delete(key);
      const backlog = {
        node,
        time,
        count: missingSince.size,
        since: Math.min(time, ...missingSince.values()),
      };
      const previous = latest.get(node);
      if (previous?.count === backlog.count && (backlog.count === 0 || previous.since === backlog.since))
        continue;
      latest.set(node, backlog);
      backlogs.push(backlog);
    }
  }
  return backlogs;
}

/** Returns the first time that each replica applied each write. A replica records its writes again when it restarts. */
export function firstApplications(groundTruth: readonly GroundTruthEvent[]): GroundTruthEvent[] {
  const seen = new Set<string>();
  return groundTruth.filter(({ node, key, version }) => {
    const id = formatJson([node, key, version]);
    return !seen.has(id) && seen.add(id);
  });
}

/** Returns how long after the first replica each of the given nodes applied each write. */
export function lagByKey(groundTruth: readonly GroundTruthEvent[], nodes: readonly string[]): PagePoints {
  const firstApplied = new Map<string, number>();
  const samples: Sample[] = [];
  for (const { at: time, node, key, version } of firstApplications(groundTruth)) {
    const write = formatJson([key, version]);
    const since = firstApplied.get(write);
    if (since === undefined) firstApplied.set(write, time);
    else if (time > since && nodes.includes(node)) samples.push([time, time - since, nodes.indexOf(node)]);
  }
  return toPoints(samples);
}

/** Returns how long after the first replica each of the given nodes reached each log position that it reported. */
export function lagByPosition(metrics: readonly ReplicaMetric[], nodes: readonly string[]): PagePoints {
  const samples: Sample[] = [];
  for (const reports of metricsByShard(metrics, 'position').values()) {
    for (const { node, time, position, previous, firstSeen } of replayLog(reports)) {
      const lag = time - (firstSeen.get(position)?.time ?? time);
      if (position > previous && lag > 0 && nodes.includes(node))
        samples.push([time, lag, nodes.indexOf(node)]);
    }
  }
  return toPoints(samples);
}

/**
 * Returns each read of a register whose value had definitely been overwritten when the read was invoked, and for how
 * long. Keys to which the same value was written twice are skipped.
 */
export function staleReads(operations: readonly Operation[]): PagePoints {
  const samples = [...groupBy(operations.entries(), ([, { key }]) => key)].flatMap(([key, entries]) => {
    if (key === undefined || !entries.every(([, { f }]) => f === 'read' || f === 'write')) return [];
    const overwritten = overwriteTimes(
      entries.map(([, operation]) => operation).filter(({ f, type }) => f === 'write' && type !== 'fail'),
    );
    return entries.flatMap(([position, { f, type, output, invokedAt, final }]): Sample[] => {
      if (f !== 'read' || type !== 'ok' || final) return [];
      const since = overwritten?.get(formatJson(output)) ?? Infinity;
      return since < invokedAt ? [[invokedAt, invokedAt - since, position]] : [];
    });
  });
  return toPoints(samples);
}

/** Maps each value to the time by which a later write had completed. Returns undefined if a value was written twice. */
function overwriteTimes(writes: readonly Operation[]): ReadonlyMap<string, number> | undefined {
  const sorted = writes.toSorted((a, b) => a.invokedAt - b.invokedAt);
  // The earliest completion among the writes from each index on.
  const earliest = sorted.map(({ completedAt }) => completedAt);
  for (let i = earliest.length - 2; i >= 0; i--)
    earliest[i] = Math.min(earliest[i] as number, earliest[i + 1] as number);
  const times = new Map([['null', earliest[0] ?? Infinity]]);
  for (const { input, completedAt } of sorted) {
    const value = formatJson(input);
    if (times.has(value)) return undefined;
    times.set(value, earliest[firstIndex(sorted, ({ invokedAt }) => invokedAt > completedAt)] ?? Infinity);
  }
  return times;
}

/** Converts samples to columns in order of time. If there are too many, only every nth is included. */
function toPoints(samples: readonly Sample[]): PagePoints {
  const every = Math.max(1, Math.ceil(samples.length / MAX_POINTS));
  const included = samples.toSorted(([a], [b]) => a - b).filter((_, index) => index % every === 0);
  const column = (index: 0 | 1 | 2): number[] => included.map((sample) => sample[index]);
  return { times: column(0), durations: column(1), owners: column(2), every };
}
