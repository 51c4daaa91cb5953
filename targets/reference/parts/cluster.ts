// Facts that every node can derive from the list of node names.

/** Returns the size of the smallest majority of `n` nodes. Any two majorities intersect. */
export function majorityOf(n: number): number {
  return Math.floor(n / 2) + 1;
}

/** Returns the region of a node: `eu1` is in `eu`. In a cluster without regions, all nodes share one. */
export const regionOf = (node: string): string => node.replace(/\d+$/, '');

/** Returns the initial members: all nodes except the spares at the end of the list. */
export const initialMembers = (nodes: readonly string[], spares: number): readonly string[] =>
  nodes.slice(0, nodes.length - spares);

/** Returns the items in ring order, starting at index `first`. */
export const rotate = <T>(items: readonly T[], first: number): T[] => [
  ...items.slice(first),
  ...items.slice(0, first),
];

/** Assigns a key to one of `count` buckets by the sum of its character codes. */
export function bucketOf(key: string, count: number): number {
  let sum = 0;
  for (let i = 0; i < key.length; i++) sum += key.charCodeAt(i);
  return sum % count;
}
