import fc from 'fast-check';
import { z } from 'zod';
import { CLIENTS, type Link } from '../api/cluster.js';
import { nodesOf } from '../api/fault-fields.js';
import type { Fault } from '../api/fault.js';
import { showText } from '../base/escape.js';
import { nodeList } from './machines.js';

const ways = ['isolated', 'down', 'paused'] as const;

type MinorityFields = {
  /** All nodes but a quorum. */
  readonly nodes: readonly string[];
  readonly how: (typeof ways)[number];
};

/** Time that a quorum may need to recover after all other nodes were broken. */
export { RECOVERY_MS } from '../api/fault.js';

/** Maximum time for which the other nodes stay broken: enough for the quorum to recover, and then to answer. */
const MINORITY_MS = 4_500;

/**
 * Safety first, then liveness (as in TigerBeetle's simulator): when the other faults are over, only a quorum is healed,
 * and the rest stay broken. The quorum must serve its clients. In the end all nodes are healed.
 */
export const minority: Fault<MinorityFields> = {
  kind: 'minority',
  summary: 'in the end heals only a quorum of the nodes at first, which must serve its clients',
  needs: ['partition', 'kill', 'pause'],
  atEnd: { durationMs: MINORITY_MS },
  fields: z.object({ nodes: nodeList, how: z.enum(ways) }),
  draw: (nodes, quorum = nodes.length) =>
    fc.record({
      nodes: fc.shuffledSubarray([...nodes], {
        minLength: Math.max(0, nodes.length - quorum),
        maxLength: Math.max(0, nodes.length - quorum),
      }),
      how: fc.constantFrom(...ways),
    }),
  describe({ nodes, how }) {
    const whose = nodesOf(nodes);
    return whose === undefined
      ? undefined
      : `only a quorum healed: ${whose} ${showText(typeof how === 'string' ? how : 'broken', 20)}`;
  },
  inject(port, { nodes, how }) {
    const heal = (): void | Promise<void> => {
      if (how === 'down') return port.restart(nodes);
      return how === 'paused' ? port.resume(nodes) : port.heal(linksOf(nodes, port.nodes));
    };
    const broken =
      how === 'down'
        ? port.kill(nodes, 'kept')
        : how === 'paused'
          ? port.pause(nodes)
          : port.partition(linksOf(nodes, port.nodes));
    return broken ? broken.then(() => heal) : heal;
  },
};

/** Returns all links between these nodes and all others, clients included, in both directions. */
function linksOf(some: readonly string[], nodes: readonly string[]): Link[] {
  const others = [...nodes.filter((node) => !some.includes(node)), CLIENTS];
  return some.flatMap((node) =>
    others.flatMap((other): Link[] => [
      [node, other],
      [other, node],
    ]),
  );
}
