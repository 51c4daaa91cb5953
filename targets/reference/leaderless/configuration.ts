import { firstMembers } from '../parts/configuration.js';
import type { LeaderlessOptions } from './options.js';

/** The members of the cluster, as the registrar decided. */
export interface Configuration {
  /** Number of the configuration, from 0. */
  readonly epoch: number;
  /** The members, in the cluster's order, each with the epoch in which it became one. */
  readonly since: Readonly<Record<string, number>>;
  /** Members in the epoch before. */
  readonly before: readonly string[];
}

/** Returns the configuration at the start: all nodes are members except the spares, which are the last nodes. */
export function firstConfiguration(
  nodes: readonly string[],
  { spares = 0 }: Partial<Pick<LeaderlessOptions, 'spares'>>,
): Configuration {
  const members = firstMembers(nodes, { spares });
  return { epoch: 0, since: Object.fromEntries(members.map((node) => [node, 0])), before: members };
}

/** Returns the maximum number of members. If quorums overlap at the start, it is low enough that they always will. */
export function mostMembers(
  { w, r, join = 'bootstrap', spares = 0 }: Pick<LeaderlessOptions, 'w' | 'r'> & Partial<LeaderlessOptions>,
  nodeCount: number,
): number {
  const overlaps = w + r > nodeCount - spares;
  return join === 'bootstrap' && overlaps ? Math.min(nodeCount, w + r - 1) : nodeCount;
}
