import fc from 'fast-check';
import { expect, test } from 'vitest';
import type { Link } from '../../../src/api/cluster.js';
import { LinkFaults } from '../../../src/cluster/docker/link-faults.js';

test('cut affects only the given direction', () => {
  const links = new LinkFaults();
  expect(links.cut([['n1', 'n2']])).toEqual(['n2']);
  expect(links.at('n2').unheard).toEqual(['n1']);
  expect(links.at('n1').unheard).toEqual([]);
});

test('cut and mend change a set of links, and return the nodes whose packet filter changes', () => {
  const node = fc.constantFrom('n1', 'n2', 'n3', 'n4');
  const step = fc.record({ cut: fc.boolean(), links: fc.array(fc.tuple(node, node), { maxLength: 5 }) });
  fc.assert(
    fc.property(fc.array(step), (steps) => {
      const links = new LinkFaults();
      const reference = new Set<string>();
      const unheard = (to: string): string[] =>
        [...reference].map((link) => link.split(' ')).flatMap(([a, b]) => (b === to ? [a as string] : []));
      for (const { cut, links: which } of steps) {
        const before = new Map(['n1', 'n2', 'n3', 'n4'].map((to) => [to, unheard(to)]));
        const changed = cut ? links.cut(which) : links.heal(which);
        for (const [a, b] of which satisfies readonly Link[]) {
          if (cut) reference.add(`${a} ${b}`);
          else reference.delete(`${a} ${b}`);
        }
        for (const [to, earlier] of before) {
          expect([...links.at(to).unheard].sort()).toEqual(unheard(to).sort());
          expect(changed.includes(to)).toBe(unheard(to).length !== earlier.length);
        }
        expect(new Set(changed).size).toBe(changed.length);
      }
    }),
  );
});

test('a link to or from clients belongs to its node', () => {
  const links = new LinkFaults();
  expect(
    links.cut([
      ['clients', 'n1'],
      ['n2', 'clients'],
    ]),
  ).toEqual(['n1', 'n2']);
  const sound = { unheard: [], missed: [], unheardClients: false, unheardByClients: false, late: [] };
  expect(links.at('n1')).toEqual({ ...sound, unheardClients: true });
  expect(links.at('n2')).toEqual({ ...sound, unheardByClients: true });
  expect(links.heal([['n2', 'clients']])).toEqual(['n2']);
  expect(links.at('n2')).toEqual(sound);
});

test('loss is independent of cuts, and can be changed and ended', () => {
  const links = new LinkFaults();
  links.cut([['n1', 'n2']]);
  expect(links.lose([['n1', 'n2']], 0.5)).toEqual(['n2']);
  expect(links.lose([['n1', 'n2']], 0.5)).toEqual([]);
  expect(links.at('n2')).toMatchObject({ unheard: ['n1'], missed: [['n1', 0.5]] });
  expect(links.lose([['n1', 'n2']], 0)).toEqual(['n2']);
  expect(links.at('n2')).toMatchObject({ unheard: ['n1'], missed: [] });
});

test('messages come late on links that are long, slow or clogged, and their receivers see to that', () => {
  const links = new LinkFaults();
  expect(links.delay([['n1', 'n2']], { latencyFactor: 100 })).toEqual(['n2']);
  expect(links.at('n2').late).toEqual([['n1', { leastMs: 50, mostMs: 150 }]]);
  expect(links.at('n1').late).toEqual([]);
  links.delay([['n1', 'n2']], { distanceMs: 80 });
  links.delay([['n1', 'n2']], { clogged: 'spread' });
  expect(links.at('n2').late[0]?.[1].leastMs).toBeGreaterThan(1e6);
  links.delay([['n1', 'n2']], { clogged: false, latencyFactor: 1 });
  expect(links.at('n2').late).toEqual([['n1', { leastMs: 80, mostMs: 80 }]]);
  links.delay([['n1', 'n2']], { distanceMs: 0 });
  expect(links.at('n2').late).toEqual([]);
});
