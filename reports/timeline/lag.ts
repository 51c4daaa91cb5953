import { groupBy } from '../../src/base/collections.js';
import { compareVersions, type GroundTruthEvent } from '../../src/history/ground-truth.js';
import { formatJson } from '../../src/history/json.js';
import type { Operation } from '../../src/history/operation.js';
import { metricsByPart, type ReplicaMetric } from '../model/logs.js';
import type { PagePoints } from './data.js';

/** How far a replica is behind the others, from some time on. */
export interface Behind {
  readonly node: string;
  /** Time in nanoseconds. */
  readonly at: number;
  /**
   * Number of entries of a shared log, or of keys, for which another replica has something newer; 0 when it has
   * everything.
   */
  readonly count: number;
  /** Time in nanoseconds at which another replica first had something that this one lacks. */
  readonly since: number;
}

/**
 * Computes how far replicas are behind the most advanced one, from the log positions that they report. Where they have
 * several logs, the differences are added up. Entries that their only holder took back are ignored.
 */
export function behindByPositions(metrics: readonly ReplicaMetric[]): Behind[] {
  const logs = [...metricsByPart(metrics, 'position')].flatMap(([part, positions]) =>
    behindInLog(positions).map((behind) => ({ ...behind, part })),
  );
  const standings = new Map<string, Map<string, Behind>>();
  return logs
    .sort((a, b) => a.at - b.at)
    .map(({ part, ...behind }) => {
      const { node, at } = behind;
      const ofNode = standings.get(node) ?? new Map<string, Behind>();
      standings.set(node, ofNode.set(part, behind));
      const lacking = [...ofNode.values()].filter(({ count }) => count > 0);
      return {
        node,
        at,
        count: lacking.reduce((sum, { count }) => sum + count, 0),
        since: lacking.length === 0 ? at : Math.min(...lacking.map(({ since }) => since)),
      };
    });
}

function behindInLog(metrics: readonly ReplicaMetric[]): Behind[] {
  const positions = new Map<string, number>();
  const first = new Map<number, { readonly at: number; readonly node: string }>();
  const counts = new Map<string, number>();
  return metrics.flatMap(({ node, at, value }) => {
    if (value === null) return [];
    const before = positions.get(node) ?? 0;
    positions.set(node, value);
    const furthest = Math.max(...positions.values());
    for (let place = before + 1; place <= value; place++) {
      if (!first.has(place)) first.set(place, { at, node });
    }
    for (let place = before; place > value; place--) {
      if (place > furthest || first.get(place)?.node === node) first.delete(place);
    }
    return [...positions].flatMap(([other, own]): Behind[] => {
      const count = furthest - own;
      if (counts.get(other) === count && other !== node) return [];
      counts.set(other, count);
      return [{ node: other, at, count, since: count === 0 ? at : (first.get(own + 1)?.at ?? at) }];
    });
  });
}

/** Computes on how many keys replicas are behind, from what they revealed. Used for stores without a shared log. */
export function behindByTruth(groundTruth: readonly GroundTruthEvent[]): Behind[] {
  const arrivals = new Map<string, { readonly at: number; readonly version: Version }[]>();
  const replicas = new Map(
    groundTruth.map(({ node }) => [
      node,
      { held: new Map<string, Version>(), lacks: new Map<string, number>() },
    ]),
  );
  const reported = new Map<string, Behind>();
  return groundTruth.flatMap(({ at, node, key, version }): Behind[] => {
    const taker = replicas.get(node);
    if (!taker) return [];
    const own = taker.held.get(key);
    if (!own || compareVersions(version, own) > 0) taker.held.set(key, version);
    const known = arrivals.get(key) ?? [];
    const newest = known.at(-1)?.version;
    const isNewest = !newest || compareVersions(version, newest) > 0;
    if (isNewest) {
      arrivals.set(key, known);
      known.push({ at, version });
      if (known.length > ARRIVALS) known.shift();
    }
    return [...(isNewest ? replicas : new Map([[node, taker]]))].flatMap(
      ([other, { held, lacks }]): Behind[] => {
        const missed = firstMissed(known, held.get(key));
        if (missed === undefined) lacks.delete(key);
        else lacks.set(key, missed);
        const count = lacks.size;
        const since = count === 0 ? at : Math.min(...lacks.values());
        const before = reported.get(other);
        if (before?.count === count && (count === 0 || before.since === since)) return [];
        const behind = { node: other, at, count, since };
        reported.set(other, behind);
        return [behind];
      },
    );
  });
}

type Version = GroundTruthEvent['version'];

/** Number of recent versions of each key that are remembered. */
const ARRIVALS = 101;

/** Returns the time at which a replica first had something newer than this. */
function firstMissed(
  arrivals: readonly { readonly at: number; readonly version: Version }[],
  held: Version | undefined,
): number | undefined {
  // Replicas lack only the latest versions, if any.
  const newest = arrivals.findLastIndex(({ version }) => held && compareVersions(version, held) <= 0);
  return arrivals[newest + 1]?.at;
}

/**
 * Returns how much later than the first replica each other one received a write, at the time when it did.
 * @param numberOf returns a node's number, or undefined for an unknown name
 */
export function replicationLag(
  groundTruth: readonly GroundTruthEvent[],
  numberOf: (name: string) => number | undefined,
): PagePoints {
  const first = new Map<string, number>();
  const known = new Set<string>();
  const points: [at: number, ns: number, node: number][] = [];
  for (const { at, node, key, version } of groundTruth) {
    const write = formatJson([key, version]);
    const arrival = `${node} ${write}`;
    if (known.has(arrival)) continue;
    known.add(arrival);
    const since = first.get(write);
    const number = numberOf(node);
    if (since === undefined) first.set(write, at);
    else if (number !== undefined && at > since) points.push([at, at - since, number]);
  }
  return thinned(points);
}

/**
 * Returns how much later than the first node each other one reached a position in a shared log, from the metrics that
 * they report. Entries that their only holder took back are ignored.
 */
export function lagOfPositions(
  metrics: readonly ReplicaMetric[],
  numberOf: (name: string) => number | undefined,
): PagePoints {
  const logs = [...metricsByPart(metrics, 'position').values()];
  return thinned(logs.flatMap((positions) => lagInLog(positions, numberOf)).sort(([a], [b]) => a - b));
}

type Point = [at: number, ns: number, node: number];

function lagInLog(
  metrics: readonly ReplicaMetric[],
  numberOf: (name: string) => number | undefined,
): Point[] {
  const first = new Map<number, { readonly at: number; readonly node: string }>();
  const positions = new Map<string, number>();
  const points: Point[] = [];
  for (const { node, at, value } of metrics) {
    if (value === null) continue;
    const before = positions.get(node) ?? 0;
    positions.set(node, value);
    for (let place = before; place > value; place--) if (first.get(place)?.node === node) first.delete(place);
    const since = first.get(value);
    const number = numberOf(node);
    if (value > before && since && since.at < at && number !== undefined)
      points.push([at, at - since.at, number]);
    for (let place = before + 1; place <= value; place++)
      if (!first.has(place)) first.set(place, { at, node });
  }
  return points;
}

/**
 * Returns every read of a register whose value had definitely been overwritten by an acknowledged write when the read
 * began, and for how long. Keys to which a value was written twice are left out. `of` is the read's position.
 */
export function staleReads(operations: readonly Operation[]): PagePoints {
  const ofKey = groupBy(
    operations.map((operation, position) => ({ operation, position })),
    ({ operation }) => operation.key,
  );
  const points = [...ofKey].flatMap(([key, all]) => {
    if (key === undefined || !all.every(({ operation: { f } }) => f === 'read' || f === 'write')) return [];
    const writes = all.filter(({ operation: { f, type } }) => f === 'write' && type !== 'fail');
    const overwritten = overwrittenAt(writes.map(({ operation }) => operation));
    if (!overwritten) return [];
    return all.flatMap(({ operation: { f, type, output, invokedAt, final }, position }) => {
      if (f !== 'read' || type !== 'ok' || final) return [];
      const since = overwritten.get(formatJson(output));
      return since !== undefined && since < invokedAt
        ? [[invokedAt, invokedAt - since, position] as const]
        : [];
    });
  });
  return thinned(points.sort(([a], [b]) => a - b));
}

/**
 * Returns for each value the time from which something newer had definitely been written; undefined when a value was
 * written twice.
 */
function overwrittenAt(writes: readonly Operation[]): ReadonlyMap<string, number> | undefined {
  const sorted = [...writes].sort((a, b) => a.invokedAt - b.invokedAt);
  const doneFrom: number[] = [];
  for (let i = sorted.length - 1, least = Infinity; i >= 0; i--) {
    doneFrom[i] = least = Math.min(least, (sorted[i] as Operation).completedAt);
  }
  const times = new Map<string, number>([['null', doneFrom[0] ?? Infinity]]);
  for (const { input, completedAt } of sorted) {
    const name = formatJson(input);
    if (times.has(name)) return undefined;
    let [low, high] = [0, sorted.length];
    while (low < high) {
      const middle = (low + high) >>> 1;
      if ((sorted[middle] as Operation).invokedAt <= completedAt) low = middle + 1;
      else high = middle;
    }
    times.set(name, doneFrom[low] ?? Infinity);
  }
  return times;
}

/** Maximum number of points. More would only hide each other, and make the page large. */
const MAX_POINTS = 20_000;

/** Returns points in columns; where there are too many, only every second, third, … one. */
export function thinned(points: readonly (readonly [at: number, ns: number, of: number])[]): PagePoints {
  const every = Math.max(1, Math.ceil(points.length / MAX_POINTS));
  const kept = points.filter((_, number) => number % every === 0);
  return {
    at: kept.map(([at]) => at),
    ns: kept.map(([, ns]) => ns),
    of: kept.map(([, , of]) => of),
    every,
  };
}
