import { parseMetrics } from '../../src/api/metrics.js';
import type { NodeLog } from '../run/record.js';
import { logLines } from './log-lines.js';
import { splitMetricName } from './metric-name.js';

/** A metric that a replica reports about itself (`Host.tell`), from some time on. */
export interface ReplicaMetric {
  readonly node: string;
  /** Time in nanoseconds. */
  readonly at: number;
  readonly name: string;
  /** Value of the metric; null when it was taken back. */
  readonly value: number | null;
}

/** Groups the values of one metric by the part of a node that they are about. */
export function metricsByPart(
  metrics: readonly ReplicaMetric[],
  name: string,
): ReadonlyMap<string, readonly ReplicaMetric[]> {
  const parts = new Map<string, ReplicaMetric[]>();
  for (const metric of metrics) {
    const { part, name: own } = splitMetricName(metric.name);
    if (own !== name) continue;
    const known = parts.get(part);
    if (known) known.push(metric);
    else parts.set(part, [metric]);
  }
  return parts;
}

/** Returns all metrics in the logs, ordered by time. Of several values at the same time only the last counts. */
export function metricsIn(logs: readonly NodeLog[]): ReplicaMetric[] {
  const metrics = logs.flatMap((log) => {
    const newest = new Map<string, ReplicaMetric>();
    for (const { at, text } of logLines(log)) {
      const standing = at === undefined ? undefined : parseMetrics(text);
      if (at === undefined || !standing) continue;
      for (const [name, value] of Object.entries(standing)) {
        newest.set(`${at} ${name}`, { node: log.node, at, name, value });
      }
    }
    return [...newest.values()];
  });
  return metrics.sort((a, b) => a.at - b.at);
}
