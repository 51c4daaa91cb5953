import { describe, expect, test } from 'vitest';
import type { MultiLeaderOptions } from '../../../../targets/reference/multi-leader/options.js';
import {
  isForwarding,
  neighborsOf,
  receiversOf,
} from '../../../../targets/reference/multi-leader/topology.js';

type Topology = MultiLeaderOptions['topology'];

const topologies = ['all-to-all', 'ring', 'star', 'tree'] as const satisfies readonly Topology[];

/** Returns the nodes that a write of a node reaches, if each node forwards what it receives. */
function reached(from: string, members: readonly string[], topology: Topology): Set<string> {
  const seen = new Set([from]);
  for (const node of seen) {
    if (node !== from && !isForwarding(topology)) continue;
    for (const next of neighborsOf(node, members, topology)) seen.add(next);
  }
  return seen;
}

describe.each(topologies)('%s', (topology) => {
  test.each([1, 2, 3, 4, 5, 8])('a write reaches all of %i leaders', (count) => {
    const members = Array.from({ length: count }, (_, index) => `n${index + 1}`);
    for (const node of members) expect(reached(node, members, topology)).toEqual(new Set(members));
  });
});

test('the topology determines the neighbors', () => {
  const members = ['a', 'b', 'c', 'd', 'e'];
  const of = (node: string): unknown[] =>
    topologies.map((topology) => neighborsOf(node, members, topology).join(''));
  expect(of('a')).toEqual(['bcde', 'b', 'bcde', 'bc']);
  expect(of('b')).toEqual(['acde', 'c', 'a', 'ade']);
  expect(of('e')).toEqual(['abcd', 'a', 'a', 'b']);
  expect(neighborsOf('stranger', members, 'star')).toEqual([]);
});

test('followers receive writes only from their leader, and send none', () => {
  const sentBy = (nodes: readonly string[]): string[] =>
    nodes.map((id) => receiversOf({ id, nodes }, nodes, { topology: 'all-to-all', followers: 2 }).join(' '));
  expect(sentBy(['n1', 'n2', 'n3', 'n4', 'n5'])).toEqual(['n4 n2 n3', '', '', 'n1 n5', '']);
  expect(sentBy(['eu1', 'eu2', 'us1', 'us2'])).toEqual(['us1 eu2', '', 'eu1 us2', '']);
});
