import { formatJson } from '../../../src/history/format-json.js';
import type { GroundTruthEvent } from '../../../src/history/ground-truth.js';
import { metricsByPart, type ReplicaMetric } from '../../logs/replica-metrics.js';
import type { PagePoints } from './columns.js';
import { thinned } from './thinned.js';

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
