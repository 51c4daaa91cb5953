import fc from 'fast-check';
import { z } from 'zod';
import type { Link } from '../api/cluster.js';
import { nodesOf } from '../api/fault-fields.js';
import type { Fault } from '../api/fault.js';
import { nodeList } from './machines.js';

const ways = ['cut-off', 'down'] as const;

type OutageFields = {
  /** All nodes of a place. */
  readonly nodes: readonly string[];
  readonly how: (typeof ways)[number];
};

/**
 * A whole place fails: the nodes of a data centre are down, or no message passes between them and other places. Clients
 * still reach nodes that are cut off.
 */
export const outage: Fault<OutageFields> = {
  kind: 'outage',
  summary: 'all nodes of a place are down, or cut off from other places (needs --regions)',
  needs: ['partition', 'kill'],
  needsRegions: true,
  fields: z.object({ nodes: nodeList.min(1), how: z.enum(ways) }),
  draw: (nodes, _quorum, regions = []) =>
    fc.record({
      nodes: fc.constantFrom(...(regions.length > 0 ? regions : [nodes])),
      how: fc.constantFrom(...ways),
    }),
  describe({ nodes, how }) {
    const whose = nodesOf(nodes);
    return whose === undefined ? undefined : `outage: ${whose} ${how === 'down' ? 'down' : 'cut off'}`;
  },
  inject(port, { nodes, how }) {
    if (how === 'down') {
      const killed = port.kill(nodes, 'kept');
      const heal = () => port.restart(nodes);
      return killed ? killed.then(() => heal) : heal;
    }
    const others = port.nodes.filter((node) => !nodes.includes(node));
    const links = nodes.flatMap((node) =>
      others.flatMap((other): Link[] => [
        [node, other],
        [other, node],
      ]),
    );
    const cut = port.partition(links);
    const heal = () => port.heal(links);
    return cut ? cut.then(() => heal) : heal;
  },
};
