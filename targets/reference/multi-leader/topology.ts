import type { Host } from 'splitbrain/replica';
import { placeOf } from '../parts/place-of.js';
import type { MultiLeaderOptions } from './options.js';

type Topology = MultiLeaderOptions['topology'];

/**
 * Returns the leader of a node: the node itself if it leads. Each leader has the nodes after it as followers, as far as
 * they are in its place, with whose name theirs begin.
 */
export function leaderOf(node: string, nodes: readonly string[], followers: number): string {
  if (followers === 0) return node;
  const near = nodes.filter((other) => placeOf(other) === placeOf(node));
  const index = near.indexOf(node);
  return near[index - (index % (followers + 1))] ?? node;
}

/** Returns the followers of a node; none if it is one itself. */
export const followersOf = (node: string, nodes: readonly string[], followers: number): readonly string[] =>
  nodes.filter((other) => other !== node && leaderOf(other, nodes, followers) === node);

/**
 * Returns the leaders to which a leader sends writes. The first one is the hub of a star and the root of a tree.
 * @param members all leaders, in the cluster's order
 */
export function neighborsOf(node: string, members: readonly string[], topology: Topology): readonly string[] {
  const index = members.indexOf(node);
  if (index < 0 || members.length < 2) return [];
  switch (topology) {
    case 'all-to-all':
      return members.filter((other) => other !== node);
    case 'ring':
      return [members[(index + 1) % members.length] as string];
    case 'star':
      return index === 0 ? members.slice(1) : members.slice(0, 1);
    case 'tree':
      return [(index - 1) >> 1, 2 * index + 1, 2 * index + 2].flatMap((next) => members[next] ?? []);
  }
}

/** Returns whether nodes send on what they received. All-to-all every leader sends its own writes to all others. */
export const forwards = (topology: Topology): boolean => topology !== 'all-to-all';

/** Returns the nodes to which a node sends writes: to other leaders and its own followers if it leads, else to none. */
export function receiversOf(
  { id, nodes }: Pick<Host, 'id' | 'nodes'>,
  members: readonly string[],
  { topology, followers }: Pick<MultiLeaderOptions, 'topology' | 'followers'>,
): readonly string[] {
  const leaders = members.filter((node) => leaderOf(node, nodes, followers) === node);
  if (leaderOf(id, nodes, followers) !== id) return [];
  return [...neighborsOf(id, leaders, topology), ...followersOf(id, nodes, followers)];
}
