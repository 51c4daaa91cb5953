// Reconstructs and describes the state of the cluster at any point in time, fast enough to follow the pointer.

import { upperBound } from '../../../src/base/binary-search.js';
import { formatDuration, pluralize } from '../../../src/base/format.js';
import { describeLeadership, splitMetricName } from '../../model/metrics.js';
import { formatMs, present } from '../../model/phrases.js';
import {
  clockOffset,
  type FaultEffect,
  isActive,
  type PageCluster,
  type PageFault,
  type Series,
} from '../../timeline/data.js';

/** The state of a node. */
export interface NodeState {
  readonly name: string;
  readonly status: 'up' | 'down' | 'paused';
  /** Kinds of other faults that affect the node. */
  readonly faults: readonly string[];
  /** The shards that the node considers itself leader of, with their terms. The shard is empty if there is only one. */
  readonly leads: readonly (readonly [shard: string, term: number])[];
  /** How many entries or keys the node is missing, and for how many nanoseconds. */
  readonly backlog: { readonly count: number; readonly ns: number } | undefined;
  /** Milliseconds by which its clock is ahead. */
  readonly offsetMs: number;
  /** The other metrics that the node reported. */
  readonly metrics: readonly (readonly [name: string, value: number])[];
}

/** The state of the cluster. */
export interface ClusterState {
  readonly nodes: readonly NodeState[];
  /** Returns the state of a directed link between two indexes into `PageCluster.names`. */
  readonly link: (from: number, to: number) => 'partitioned' | 'degraded' | 'healthy';
}

const valueAt = <T>({ times, values }: Series<T>, time: number): T | undefined =>
  values[upperBound(times, time) - 1];

/** Returns the state of the cluster at a time in nanoseconds. */
export function clusterAt(cluster: PageCluster, faults: readonly PageFault[], time: number): ClusterState {
  const active = faults.filter((fault) => isActive(fault, time));
  const ofType = (type: FaultEffect['type']): PageFault[] =>
    active.filter(({ effect }) => effect?.type === type);
  const nodes = cluster.names.slice(0, -1).map((name, node): NodeState => {
    const affecting = (type: FaultEffect['type']): PageFault[] =>
      ofType(type).filter(({ effect }) => effect?.nodes.includes(node));
    const status = (['down', 'paused'] as const).find((type) => affecting(type).length > 0) ?? 'up';
    // The metrics of a node that is down are out of date.
    const metrics = (status === 'down' ? [] : (cluster.metrics[node] ?? [])).flatMap((series) => {
      const value = valueAt(series, time) ?? null;
      return value === null ? [] : { ...splitMetricName(series.name), fullName: series.name, value };
    });
    const [count = 0, since = 0] = valueAt(cluster.backlogs[node] ?? { times: [], values: [] }, time) ?? [];
    return {
      name,
      status,
      faults: affecting('other').map(({ kind }) => kind),
      leads: metrics.filter((metric) => metric.name === 'leads').map(({ shard, value }) => [shard, value]),
      backlog: count === 0 ? undefined : { count, ns: time - since },
      offsetMs: clockOffset(node, time, cluster, faults),
      metrics: metrics
        .filter((metric) => metric.name !== 'leads')
        .map(({ fullName, value }) => [fullName, value]),
    };
  });
  const link: ClusterState['link'] = (from, to) =>
    (['partitioned', 'degraded'] as const).find((type) =>
      ofType(type).some(({ effect }) => effect?.links.some(([a, b]) => a === from && b === to)),
    ) ?? 'healthy';
  return { nodes, link };
}

/** Formats a clock offset with its sign: `−500 ms`. */
export const formatOffset = (ms: number): string =>
  ms === 0 ? '0' : `${ms < 0 ? '−' : '+'}${formatMs(Math.abs(ms))}`;

/** Describes a node's problems and leadership in short phrases. */
export function nodeNotes(
  { status, leads, offsetMs, faults, backlog }: NodeState,
  { backlogUnit }: PageCluster,
): string[] {
  return present([
    status !== 'up' && status,
    ...faults,
    ...leads.map(([shard, term]) => describeLeadership(shard, term)),
    backlog &&
      `${pluralize(backlog.count, backlogUnit, backlogUnit === 'entry' ? 'entries' : 'keys')} behind for ${formatDuration(backlog.ns)}`,
    Math.abs(offsetMs) >= 0.001 && `clock ${formatOffset(offsetMs)}`,
  ]);
}

/** Describes each node that has something to report, followed by the links that are not healthy. */
export function describeCluster({ nodes, link }: ClusterState, cluster: PageCluster): string[] {
  const { names } = cluster;
  const linksThatAre = (state: ReturnType<typeof link>): string =>
    names
      .flatMap((source, from) =>
        names.flatMap((target, to) => {
          const isMutual = link(to, from) === state;
          return link(from, to) !== state || (isMutual && from > to)
            ? []
            : `${source} ${isMutual ? '↔' : '→'} ${target}`;
        }),
      )
      .join(', ');
  const [partitioned, degraded] = [linksThatAre('partitioned'), linksThatAre('degraded')];
  const isHealthy = !partitioned && !degraded && nodes.every((node) => nodeNotes(node, cluster).length === 0);
  return present([
    isHealthy && 'All nodes are up, and all links are healthy',
    ...nodes.map((node) => {
      const notes = [...nodeNotes(node, cluster), ...node.metrics.map((metric) => metric.join(' '))];
      return notes.length > 0 && `${node.name}: ${notes.join(', ')}`;
    }),
    partitioned && `Partitioned: ${partitioned}`,
    degraded && `Slow or lossy: ${degraded}`,
  ]);
}
