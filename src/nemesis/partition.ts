import fc from 'fast-check';
import { z } from 'zod';
import { CLIENTS, type Link } from '../api/cluster.js';
import { describeLinks, linksOf } from '../api/fault-fields.js';
import type { Fault } from '../api/fault.js';
import { showText } from '../base/escape.js';
import { linkList, pairsOf, someOf } from './some-links.js';
import { someNodes } from './some-nodes.js';

const shapes = [
  'halves',
  'random-halves',
  'isolate-one',
  'majorities-ring',
  'bridge',
  'one-way',
  'partial',
  'clients',
  'clients-one-way',
] as const;

type Shape = (typeof shapes)[number];

type PartitionFields = {
  readonly shape: Shape;
  /** Directed links that drop all messages. */
  readonly links: readonly Link[];
};

const one = (from: readonly string[], to: readonly string[]): Link[] =>
  from.flatMap((a) => to.map((b): Link => [a, b]));

const both = (a: readonly string[], b: readonly string[]): Link[] => [...one(a, b), ...one(b, a)];

/**
 * Returns the links to cut so that each node hears a majority, but no two nodes hear the same one: each hears itself
 * and its neighbours on a ring.
 */
function majoritiesRing(ring: readonly string[]): Link[] {
  const n = ring.length;
  const majority = Math.floor(n / 2) + 1;
  const behind = Math.floor((majority - 1) / 2);
  return ring.flatMap((listener, index) => {
    const heard = new Set(
      Array.from({ length: majority }, (_, step) => ring[(index - behind + step + n) % n]),
    );
    return one(
      ring.filter((node) => !heard.has(node)),
      [listener],
    );
  });
}

/**
 * Random values from which the links of every shape are derived. No shape needs all of them, but a shape can then be
 * changed alone.
 */
interface Draw {
  /** A permutation of the nodes. */
  readonly order: readonly string[];
  readonly pairs: readonly (readonly [Link, Link])[];
  /** Nodes that are cut off from clients; and if only one direction is cut, whether it is that of the answers. */
  readonly far: readonly string[];
  readonly answers: boolean;
}

/** Returns the links that a shape cuts. */
function links(shape: Shape, nodes: readonly string[], { order, pairs, far, answers }: Draw): Link[] {
  const half = Math.ceil(order.length / 2);
  switch (shape) {
    case 'halves':
      return both(nodes.slice(0, half), nodes.slice(half));
    case 'random-halves':
      return both(order.slice(0, half), order.slice(half));
    case 'isolate-one':
      return both(order.slice(0, 1), order.slice(1));
    case 'majorities-ring':
      return majoritiesRing(order);
    case 'bridge':
      return both(order.slice(1, half), order.slice(half));
    case 'one-way':
      return one(order.slice(0, half), order.slice(half));
    case 'partial':
      return pairs.flat();
    case 'clients':
      return both([CLIENTS], far);
    case 'clients-one-way':
      return answers ? one(far, [CLIENTS]) : one([CLIENTS], far);
  }
}

/**
 * The network falls apart:
 *
 * - `halves` and `random-halves`: into two halves.
 * - `isolate-one`: into one node and the rest.
 * - `majorities-ring`: each node hears a majority, but no two hear the same one.
 * - `bridge`: into two halves, with one node that talks to both.
 * - `one-way`: one half hears the other, but is not heard by it.
 * - `partial`: some pairs of nodes do not hear each other.
 * - `clients`: some nodes are cut off from clients, while all nodes hear each other.
 * - `clients-one-way`: the same, but only requests or only answers are lost.
 *
 * Except in the last two, clients can reach every node.
 */
export const partition: Fault<PartitionFields> = {
  kind: 'partition',
  summary: `cuts the network between nodes, or clients from nodes: ${shapes.join(', ')}`,
  needs: ['partition'],
  fields: z.object({
    shape: z.enum(shapes),
    links: linkList,
  }),
  draw: (nodes) =>
    fc
      .record({
        shape: fc.constantFrom(...shapes),
        order: fc.shuffledSubarray([...nodes], { minLength: nodes.length }),
        pairs: someOf(pairsOf(nodes)),
        far: someNodes(nodes),
        answers: fc.boolean(),
      })
      .map(({ shape, ...draw }) => ({ shape, links: links(shape, nodes, draw) })),
  describe({ links, shape }) {
    const cut = linksOf(links);
    if (!cut) return undefined;
    const name = typeof shape === 'string' ? `partition (${showText(shape, 60)})` : 'partition';
    return cut.length === 0 ? `${name}: no link cut` : `${name}: ${describeLinks(cut)}`;
  },
  inject(port, { links }) {
    const cut = port.partition(links);
    const heal = () => port.heal(links);
    return cut ? cut.then(() => heal) : heal;
  },
};
