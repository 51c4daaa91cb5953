/** The parts of a metric's name. A node with several replicas prefixes the replica's name: `p2.leads`. */
export interface MetricName {
  /** Name of the replica; empty where the node has only one. */
  readonly part: string;
  readonly name: string;
}

/** Splits a metric's name into its parts. */
export function splitMetricName(full: string): MetricName {
  const dot = full.lastIndexOf('.');
  return { part: full.slice(0, Math.max(0, dot)), name: full.slice(dot + 1) };
}
