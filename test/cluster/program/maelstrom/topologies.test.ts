import { expect, test } from 'vitest';
import { topologyNames, topologyOf } from '../../../../src/cluster/program/maelstrom/topologies.js';

const nodes = ['n0', 'n1', 'n2', 'n3', 'n4'];

test('topologyOf arranges nodes as Maelstrom does', () => {
  expect(topologyOf('grid', nodes)).toEqual({
    n0: ['n3', 'n1'],
    n1: ['n4', 'n2', 'n0'],
    n2: ['n1'],
    n3: ['n0', 'n4'],
    n4: ['n1', 'n3'],
  });
  expect(topologyOf('line', nodes)).toMatchObject({ n0: ['n1'], n2: ['n1', 'n3'], n4: ['n3'] });
  expect(topologyOf('tree2', nodes)).toMatchObject({ n0: ['n1', 'n2'], n1: ['n0', 'n3', 'n4'], n4: ['n1'] });
  expect(topologyOf('total', nodes)['n1']).toEqual(['n0', 'n2', 'n3', 'n4']);
});

test.each(topologyNames)('%s connects all nodes in both directions', (name) => {
  for (let count = 1; count <= 25; count++) {
    const all = Array.from({ length: count }, (_, index) => `n${index}`);
    const topology = topologyOf(name, all);
    const reached = new Set(['n0']);
    for (const node of reached) {
      for (const neighbor of topology[node] ?? []) {
        expect(topology[neighbor]).toContain(node);
        reached.add(neighbor);
      }
    }
    expect(reached.size).toBe(count);
  }
});
