import fc from 'fast-check';
import { z } from 'zod';
import type { Link } from '../api/cluster.js';
import { someNodes } from './some-nodes.js';

/** Returns all directed links between different nodes. */
function allLinks(nodes: readonly string[]): Link[] {
  return nodes.flatMap((from) => nodes.filter((to) => to !== from).map((to): Link => [from, to]));
}

/** Returns both directions of the link between each pair of nodes. */
export function pairsOf(nodes: readonly string[]): (readonly [Link, Link])[] {
  return nodes.flatMap((a, index) =>
    nodes.slice(index + 1).map((b): readonly [Link, Link] => [
      [a, b],
      [b, a],
    ]),
  );
}

/** Draws a part of a list, in the list's order: at least one item, unless the list is empty. */
export function someOf<T>(list: readonly T[]): fc.Arbitrary<T[]> {
  return fc.subarray([...list], { minLength: Math.min(1, list.length) });
}

/**
 * Draws the directed links that a fault affects: single ones, both directions between some pairs of nodes, all to or
 * all from some nodes, or all links.
 */
export function someLinks(nodes: readonly string[]): fc.Arbitrary<readonly Link[]> {
  const links = allLinks(nodes);
  return fc.oneof(
    { weight: 3, arbitrary: someOf(links) },
    { weight: 3, arbitrary: someOf(pairsOf(nodes)).map((pairs) => pairs.flat()) },
    {
      weight: 2,
      arbitrary: fc
        .record({ some: someNodes(nodes), end: fc.constantFrom(0 as const, 1 as const) })
        .map(({ some, end }) => links.filter((link) => some.includes(link[end]))),
    },
    { weight: 1, arbitrary: fc.constant(links) },
  );
}

/** Schema of a field that lists directed links. */
export const linkList = z.array(z.tuple([z.string(), z.string()]));
