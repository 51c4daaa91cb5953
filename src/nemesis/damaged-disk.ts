import fc from 'fast-check';
import { z } from 'zod';
import type { Capability, FaultPort } from '../api/cluster.js';
import { describeNodes } from '../api/fault-fields.js';
import type { Fault, MayBreak } from '../api/fault.js';
import { afterwards, disksOf, machinesOf, nodeList } from './machines.js';
import { someNodes } from './some-nodes.js';

type DiskFields = { readonly nodes: readonly string[] };

/** Returns a fault that stops nodes, changes their disks, and starts them again. */
function damagedDisk(
  kind: string,
  summary: string,
  mayBreak: MayBreak,
  words: string,
  needs: Capability,
  damage: (port: FaultPort, nodes: readonly string[]) => void | Promise<void>,
): Fault<DiskFields> {
  return {
    kind,
    summary,
    needs: [needs],
    mayBreak,
    fields: z.object({ nodes: nodeList }),
    draw: (nodes) => fc.record({ nodes: someNodes(nodes) }),
    describe: describeNodes(words),
    inject: (port, { nodes }) =>
      afterwards(port.kill(nodes, 'kept'), () =>
        afterwards(damage(port, nodes), () => () => port.restart(nodes)),
      ),
  };
}

/** Nodes come back with new, empty disks. */
export const wipe = damagedDisk(
  'wipe',
  'ends nodes and restarts them with empty disks',
  {
    guarantees: 'all',
    because: 'a node that comes back empty has forgotten what it had acknowledged and voted',
  },
  'disk wiped of',
  'diskImage',
  (port, nodes) => disksOf(port).wipe(nodes),
);

/** One bit on the disks of some nodes is flipped. */
export const bitFlip = damagedDisk(
  'bit-flip',
  'ends nodes, flips a bit on their disks and restarts them',
  {
    guarantees: 'all',
    because:
      'a flipped bit in the last record looks like a torn write, and a node with damage before it does not start',
  },
  'bit flipped on the disk of',
  'hardware',
  (port, nodes) => {
    for (const node of nodes) machinesOf(port).flipBit(node);
  },
);
