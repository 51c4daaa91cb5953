import fc from 'fast-check';
import { expect, test } from 'vitest';
import type { Link } from '../../../../src/api/cluster.js';
import { LinkTable } from '../../../../src/cluster/runtime/docker/link-faults.js';

const partition = { isPartitioned: true };
const heal = { isPartitioned: false };

test('a partition affects only the given direction', () => {
  const links = new LinkTable();
  expect(links.update([['n1', 'n2']], partition)).toEqual(['n2']);
  expect(links.filterOf('n2').blocked).toEqual(['n1']);
  expect(links.filterOf('n1').blocked).toEqual([]);
});

test('partitioning and healing behave like a set of links, and return the nodes whose packet filter changes', () => {
  const node = fc.constantFrom('n1', 'n2', 'n3', 'n4');
  const step = fc.record({ cut: fc.boolean(), links: fc.array(fc.tuple(node, node), { maxLength: 5 }) });
  fc.assert(
    fc.property(fc.array(step), (steps) => {
      const links = new LinkTable();
      const reference = new Set<string>();
      const blocked = (to: string): string[] =>
        [...reference].map((link) => link.split(' ')).flatMap(([a, b]) => (b === to ? [a as string] : []));
      for (const { cut, links: which } of steps) {
        const before = new Map(['n1', 'n2', 'n3', 'n4'].map((to) => [to, blocked(to)]));
        const changed = links.update(which, { isPartitioned: cut });
        for (const [a, b] of which satisfies readonly Link[]) {
          if (cut) reference.add(`${a} ${b}`);
          else reference.delete(`${a} ${b}`);
        }
        for (const [to, earlier] of before) {
          expect([...links.filterOf(to).blocked].sort()).toEqual(blocked(to).sort());
          expect(changed.includes(to)).toBe(blocked(to).length !== earlier.length);
        }
        expect(new Set(changed).size).toBe(changed.length);
      }
    }),
  );
});

test('a link to or from clients belongs to its node', () => {
  const links = new LinkTable();
  const clientLinks: Link[] = [
    ['clients', 'n1'],
    ['n2', 'clients'],
  ];
  expect(links.update(clientLinks, partition)).toEqual(['n1', 'n2']);
  const healthy = { blocked: [], lossy: [], delayed: [], dropsRequests: false, dropsResponses: false };
  expect(links.filterOf('n1')).toEqual({ ...healthy, dropsRequests: true });
  expect(links.filterOf('n2')).toEqual({ ...healthy, dropsResponses: true });
  expect(links.update([['n2', 'clients']], heal)).toEqual(['n2']);
  expect(links.filterOf('n2')).toEqual(healthy);
});

test('loss is independent of partitions, and can be changed and removed', () => {
  const links = new LinkTable();
  links.update([['n1', 'n2']], partition);
  expect(links.update([['n1', 'n2']], { loss: 0.5 })).toEqual(['n2']);
  expect(links.update([['n1', 'n2']], { loss: 0.5 })).toEqual([]);
  expect(links.filterOf('n2')).toMatchObject({ blocked: ['n1'], lossy: [['n1', 0.5]] });
  expect(links.update([['n1', 'n2']], { loss: 0 })).toEqual(['n2']);
  expect(links.filterOf('n2')).toMatchObject({ blocked: ['n1'], lossy: [] });
});

test('the receiver delays packets on links that are long, slow or clogged', () => {
  const links = new LinkTable();
  expect(links.update([['n1', 'n2']], { latencyFactor: 100 })).toEqual(['n2']);
  expect(links.filterOf('n2').delayed).toEqual([['n1', { minMs: 50, maxMs: 150 }]]);
  expect(links.filterOf('n1').delayed).toEqual([]);
  links.update([['n1', 'n2']], { distanceMs: 80 });
  links.update([['n1', 'n2']], { clogged: 'spread' });
  expect(links.filterOf('n2').delayed[0]?.[1].minMs).toBeGreaterThan(1e6);
  links.update([['n1', 'n2']], { clogged: false, latencyFactor: 1 });
  expect(links.filterOf('n2').delayed).toEqual([['n1', { minMs: 80, maxMs: 80 }]]);
  links.update([['n1', 'n2']], { distanceMs: 0 });
  expect(links.filterOf('n2').delayed).toEqual([]);
});
