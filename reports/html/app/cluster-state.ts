import { formatDuration, pluralize } from '../../../src/base/format.js';
import { splitMetricName } from '../../model/metric-name.js';
import { clockOffset, type PageCluster } from '../../timeline/data.js';
import type { RunData } from './run-data.js';

/** The state of a node at some time. */
export interface NodeState {
  readonly name: string;
  readonly state: 'up' | 'down' | 'paused';
  /** Kinds of other faults that affect the node. */
  readonly troubles: readonly string[];
  /**
   * Terms in which the node believes to be leader, with the name of each part that it leads; the name is empty where the
   * node leads the whole cluster.
   */
  readonly leads: readonly (readonly [part: string, term: number])[];
  /**
   * Number of entries or keys that other nodes have and this one lacks, and for how long it has lacked them, in
   * nanoseconds.
   */
  readonly behind: { readonly count: number; readonly ns: number } | undefined;
  /** Milliseconds by which its clock is ahead. */
  readonly offsetMs: number;
  /** Other metrics that the node reported. */
  readonly metrics: readonly (readonly [name: string, value: number])[];
}

/** The state of the cluster at some time. */
export interface ClusterState {
  readonly nodes: readonly NodeState[];
  /** Links that are cut or disturbed, by `from * names.length + to`. All other links work. */
  readonly links: ReadonlyMap<number, 'cut' | 'hinder'>;
}

/** Looks up the state of the cluster at any time, fast enough to follow the pointer. */
export class ClusterOverTime {
  readonly #cluster: PageCluster;
  readonly #faults: RunData['faults'];
  readonly #metrics: LastBefore;
  readonly #behind: LastBefore;

  constructor(cluster: PageCluster, { faults }: Pick<RunData, 'faults'>) {
    const { metrics, behind } = cluster;
    this.#cluster = cluster;
    this.#faults = faults;
    this.#metrics = new LastBefore(metrics.at, (entry) =>
      groupOf(metrics.node[entry] as number, metrics.name[entry] as number, cluster),
    );
    this.#behind = new LastBefore(behind.at, (entry) => behind.node[entry] as number);
  }

  /** Returns the state of the cluster at a time in nanoseconds. */
  at(ns: number): ClusterState {
    const cluster = this.#cluster;
    const faults = this.#faults;
    const { names } = cluster;
    const lasting = faults.filter(({ from, to }) => from <= ns && ns < (to ?? Infinity));
    const links = new Map<number, 'cut' | 'hinder'>();
    for (const does of ['hinder', 'cut'] as const) {
      for (const { effect } of lasting) {
        if (effect?.does !== does) continue;
        for (const [from = 0, to = 0] of effect.links) links.set(from * names.length + to, does);
      }
    }
    const suffers = (node: number, does: string): boolean =>
      lasting.some(({ effect }) => effect?.does === does && effect.nodes.includes(node));
    const nodes = names.slice(0, -1).map((name, node) => {
      const state = suffers(node, 'down') ? 'down' : suffers(node, 'paused') ? 'paused' : 'up';
      // Metrics of a node that is down are out of date.
      const metrics = state === 'down' ? [] : this.#metricsAt(ns, node);
      const isLeads = ([full]: readonly [string, number]): boolean => splitMetricName(full).name === 'leads';
      return {
        name,
        state,
        troubles: lasting.flatMap(({ kind, effect }) =>
          effect?.does === 'trouble' && effect.nodes.includes(node) ? [kind] : [],
        ),
        leads: metrics.filter(isLeads).map(([full, term]) => [splitMetricName(full).part, term] as const),
        behind: this.#behindAt(ns, node),
        offsetMs: clockOffset(node, ns, cluster, faults),
        metrics: metrics.filter((metric) => !isLeads(metric)),
      } as const;
    });
    return { nodes, links };
  }

  /** Returns the current metrics of a node, sorted by name. */
  #metricsAt(ns: number, node: number): (readonly [name: string, value: number])[] {
    const { metrics } = this.#cluster;
    return metrics.names.flatMap((name, number) => {
      const last = this.#metrics.find(groupOf(node, number, this.#cluster), ns);
      const value = last === undefined ? null : (metrics.value[last] ?? null);
      return value === null ? [] : [[name, value] as const];
    });
  }

  #behindAt(ns: number, node: number): NodeState['behind'] {
    const { behind } = this.#cluster;
    const last = this.#behind.find(node, ns) ?? -1;
    const count = behind.count[last] ?? 0;
    return count === 0 ? undefined : { count, ns: ns - (behind.since[last] as number) };
  }
}

/** Numbers each metric of each node. */
function groupOf(node: number, name: number, { metrics }: PageCluster): number {
  return node * metrics.names.length + name;
}

/** Describes a node's problems and its leadership, a few words each. */
export function nodeNotes(
  { state, leads, offsetMs, troubles, behind }: NodeState,
  { behind: { unit } }: PageCluster,
): string[] {
  return [
    ...(state === 'up' ? [] : [state]),
    ...troubles,
    ...leads.map(([part, term]) => `leads${part && ` ${part}`}, term ${term}`),
    ...(behind
      ? [
          `${pluralize(behind.count, unit, unit === 'entry' ? 'entries' : `${unit}s`)} behind for ${formatDuration(behind.ns)}`,
        ]
      : []),
    ...(Math.abs(offsetMs) < 0.001
      ? []
      : [`clock ${offsetMs < 0 ? '−' : '+'}${formatDuration(Math.abs(offsetMs) * 1e6)}`]),
  ];
}

/** Describes the cluster in sentences; a single one when there is no problem. */
export function clusterWords({ nodes, links }: ClusterState, cluster: PageCluster): string[] {
  const { names } = cluster;
  const notes = nodes.flatMap((node) => {
    const figures = node.metrics.map(([name, value]) => `${name} ${value}`);
    const words = [...nodeNotes(node, cluster), ...figures];
    return words.length > 0 ? [`${node.name}: ${words.join(', ')}`] : [];
  });
  const pairs = (fate: 'cut' | 'hinder'): string[] =>
    [...links].flatMap(([link, found]) => {
      if (found !== fate) return [];
      const [from, to] = [Math.floor(link / names.length), link % names.length];
      const both = links.get(to * names.length + from) === fate;
      if (both && from > to) return [];
      return [`${names[from]} ${both ? '↔' : '→'} ${names[to]}`];
    });
  const [cut, hindered] = [pairs('cut'), pairs('hinder')];
  const isWell = nodes.every((node) => nodeNotes(node, cluster).length === 0);
  return [
    ...(isWell && links.size === 0 ? ['All nodes are up, and everybody can talk to everybody'] : []),
    ...notes,
    ...(cut.length > 0 ? [`Nothing gets through: ${cut.join(', ')}`] : []),
    ...(hindered.length > 0 ? [`Slow or lossy: ${hindered.join(', ')}`] : []),
  ];
}

/** Finds the last entry of a group at or before a time, by binary search. The entries are in columns sorted by time. */
export class LastBefore {
  readonly #at: readonly number[];
  readonly #groups = new Map<number, number[]>();

  /**
   * @param at times of the entries, ascending
   * @param groupOf returns the group of the entry at a position
   */
  constructor(at: readonly number[], groupOf: (entry: number) => number) {
    this.#at = at;
    for (const entry of at.keys()) {
      const group = groupOf(entry);
      const entries = this.#groups.get(group);
      if (entries) entries.push(entry);
      else this.#groups.set(group, [entry]);
    }
  }

  /**
   * Returns the position of the entry; undefined where the group has none yet. Of several at the same time it is the
   * last.
   */
  find(group: number, ns: number): number | undefined {
    const entries = this.#groups.get(group) ?? [];
    let [low, high] = [0, entries.length];
    while (low < high) {
      const middle = (low + high) >>> 1;
      if ((this.#at[entries[middle] as number] as number) <= ns) low = middle + 1;
      else high = middle;
    }
    return entries[low - 1];
  }
}
