import fc from 'fast-check';
import { z } from 'zod';
import type { Capability, DiskFailure } from '../api/cluster.js';
import { describeNodes } from '../api/fault-fields.js';
import type { Fault } from '../api/fault.js';
import { afterwards, nodeList } from './machines.js';
import { someNodes } from './some-nodes.js';

type DiskFields = { readonly nodes: readonly string[] };

/**
 * Returns a fault in which disks fail. A node ends when it needs its failing disk, and starts again when the disk is
 * repaired.
 */
function failingDisk(
  kind: string,
  how: DiskFailure,
  summary: string,
  needs: Capability,
  words: string,
): Fault<DiskFields> {
  return {
    kind,
    summary,
    needs: [needs],
    fields: z.object({ nodes: nodeList }),
    draw: (nodes) => fc.record({ nodes: someNodes(nodes) }),
    describe: describeNodes(words),
    inject(port, { nodes }) {
      const failing = port.failDisk(nodes, how);
      const heal = () => port.healDisk(nodes);
      return failing ? failing.then(() => heal) : heal;
    },
  };
}

/** Disks report data as synced that is only in their caches, until the power fails. */
export const lyingDisk: Fault<DiskFields> = {
  kind: 'lying-disk',
  summary:
    'disks say that they have synced what they have not, and lose it when the fault ends with a power failure',
  needs: ['fsync', 'power'],
  mayBreak: {
    guarantees: 'all',
    because: 'what a node has acknowledged and voted was on a disk that only said it had it',
  },
  fields: z.object({ nodes: nodeList }),
  draw: (nodes) => fc.record({ nodes: someNodes(nodes) }),
  describe: describeNodes('disk syncs nothing, and says it does, at'),
  inject(port, { nodes }) {
    const failing = port.failDisk(nodes, 'lying');
    const heal = () =>
      afterwards(port.losePower?.(nodes), () => afterwards(port.healDisk(nodes), () => port.restart(nodes)));
    return failing ? failing.then(() => heal) : heal;
  },
};

/** The disks of some nodes are full. */
export const diskFull = failingDisk(
  'disk-full',
  'full',
  'lets disks run full: nothing can be appended',
  'diskFull',
  'disk full at',
);

/**
 * The disks of some nodes fail to sync, and lose what they should have synced. In simulation they fail to write, too; elsewhere
 * the operating system takes each write before the disk does.
 */
export const diskError = failingDisk(
  'disk-error',
  'error',
  'lets disks fail to sync, and to write',
  'fsync',
  'disk errors at',
);
