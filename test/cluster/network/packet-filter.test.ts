import fc from 'fast-check';
import { expect, test } from 'vitest';
import { CLIENTS, type Link } from '../../../src/api/cluster.js';
import type { LinkState } from '../../../src/cluster/network/link-state.js';
import { FilteredNetwork, type PacketFilter } from '../../../src/cluster/network/packet-filter.js';
import type { LinkChange } from '../../../src/cluster/real/runtime.js';

const nodes = ['n1', 'n2', 'n3'];
/** The link of each lane of a node's filter. */
const lanesOf = (node: string): Link[] => [
  ...[...nodes, CLIENTS].map((from): Link => [from, node]),
  [node, CLIENTS],
];
const allLinks = nodes.flatMap(lanesOf);

/** Creates a network whose filters record their calls. Each lane has sent as many packets as its position in `allLinks`. */
function create() {
  const faults = new Map<string, readonly LinkState[]>();
  const calls: string[] = [];
  const filterOf = (id: string): PacketFilter => ({
    install: async () => {},
    isListening: async () => true,
    listeners: async () => [],
    setFaults: async (lanes) => void (calls.push(`set ${id}`), faults.set(id, lanes)),
    reset: async (lanes) => void calls.push(`reset ${id} ${lanes.join()}`),
    async counters() {
      calls.push(`read ${id}`);
      return lanesOf(id).map((_, lane) => ({
        sent: nodes.indexOf(id) * 5 + lane,
        dropped: 1,
        delayed: 0,
        resets: 0,
      }));
    },
  });
  const nodeOf = (id: string) => ({ filter: filterOf(id), host: id, inside: {}, outside: {}, tcpPorts: [] });
  return { network: new FilteredNetwork(new Map(nodes.map((id) => [id, nodeOf(id)]))), faults, calls };
}

test('after any changes, each lane has the latest settings and the unhealed partitions of its link', async () => {
  const change = fc.constantFrom<LinkChange>({ cut: true }, { cut: false }, { loss: 0.5 }, { loss: 0 });
  const steps = fc.array(fc.tuple(fc.subarray(allLinks), change));
  await fc.assert(
    fc.asyncProperty(steps, async (changes) => {
      const { network, faults } = create();
      for (const step of changes) await network.change(...step);
      const actual = nodes.flatMap((id) => lanesOf(id).map((_, lane) => faults.get(id)?.[lane] ?? {}));
      for (const [index, link] of allLinks.entries()) {
        const own = changes.flatMap(([links, applied]) => (links.includes(link) ? [applied] : []));
        let partitions = 0;
        for (const { cut } of own)
          if (cut !== undefined) partitions = Math.max(0, partitions + (cut ? 1 : -1));
        expect(actual[index]?.partitions ?? 0).toBe(partitions);
        expect(actual[index]?.loss).toBe(own.findLast(({ loss }) => loss !== undefined)?.loss);
      }
    }),
  );
});

test('counters come from the lanes of the links, with one call per filter', async () => {
  const { network, calls } = create();
  expect(await network.counters(lanesOf('n2'))).toMatchObject({ unit: 'packets', sent: 35, dropped: 5 });
  expect(calls).toEqual(['read n2']);
  const readings = await Promise.all(allLinks.map((link) => network.counters([link])));
  expect(readings.map(({ sent }) => sent)).toEqual(allLinks.map((_, index) => index));
});

test('only one end resets the connections of a pair', async () => {
  const { network, calls } = create();
  await network.reset([
    ['n1', 'n2'],
    ['n2', 'n1'],
    [CLIENTS, 'n1'],
    ['n1', CLIENTS],
    ['n1', 'n3'],
  ]);
  expect(calls).toEqual(['reset n1 1,4', 'reset n3 0']);
});
