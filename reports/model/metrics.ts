// Metrics that replicas report through `Host.metrics`. The browser app uses this file too.

import { groupBy } from '../../src/base/collections.js';

/** The value of a replica's metric from some time on. */
export interface ReplicaMetric {
  readonly node: string;
  /** Time in nanoseconds. */
  readonly time: number;
  readonly name: string;
  /** The value, or null if the metric was cleared. */
  readonly value: number | null;
}

/** Splits a metric name such as `p2.leads`. The shard is empty on a node that hosts only one replica. */
export function splitMetricName(fullName: string): { readonly shard: string; readonly name: string } {
  const dot = fullName.lastIndexOf('.');
  return { shard: fullName.slice(0, Math.max(0, dot)), name: fullName.slice(dot + 1) };
}

/** Returns the values of one metric, grouped by shard. */
export function metricsByShard(
  metrics: readonly ReplicaMetric[],
  name: string,
): Map<string, ReplicaMetric[]> {
  const matching = metrics.filter((metric) => splitMetricName(metric.name).name === name);
  return groupBy(matching, (metric) => splitMetricName(metric.name).shard);
}

/** Describes a node's leadership: `leader of p2, term 3`. */
export const describeLeadership = (shard: string, term: number): string =>
  `leader${shard && ` of ${shard}`}, term ${term}`;
