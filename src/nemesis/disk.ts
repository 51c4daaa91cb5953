// Disk faults: failed writes, failed, slow or ineffective fsyncs, and the loss of a whole disk.

import fc from 'fast-check';
import { z } from 'zod';
import { describeNodes } from '../api/fault-fields.js';
import type { Fault } from '../api/fault.js';
import { formatDuration } from '../base/format.js';
import {
  andThen,
  healedBy,
  nodeList,
  type NodesFields,
  onSomeNodes,
  required,
  someNodes,
} from './building-blocks.js';

/** Fills disks. A node that exits as a result is restarted when the disk heals. */
export const diskFull: Fault<NodesFields> = {
  kind: 'disk-full',
  summary: 'fills disks, so that appends fail',
  needs: ['diskFull'],
  ...onSomeNodes,
  describe: describeNodes('disk full on'),
  inject: (port, { nodes }) => healedBy(port.failDisk(nodes, 'full'), () => port.healDisk(nodes)),
};

/**
 * Makes fsync fail and discard the data that it should have flushed. In simulation writes fail too; on a real cluster
 * the page cache accepts them. A node that exits as a result is restarted when the disk heals.
 */
export const diskError: Fault<NodesFields> = {
  kind: 'disk-error',
  summary: 'makes fsync and writes fail with I/O errors',
  needs: ['fsync'],
  ...onSomeNodes,
  describe: describeNodes('disk errors on'),
  inject: (port, { nodes }) => healedBy(port.failDisk(nodes, 'error'), () => port.healDisk(nodes)),
};

/** Makes fsync report success while the data is only in a volatile cache. The fault ends with a power failure. */
export const lyingDisk: Fault<NodesFields> = {
  kind: 'lying-disk',
  summary: 'makes fsync succeed without flushing, then cuts power',
  needs: ['fsync', 'power'],
  mayBreak: {
    guarantees: 'all',
    because: 'a node loses acknowledged writes and votes that its disk had reported as durable',
  },
  ...onSomeNodes,
  describe: describeNodes('fsync silently ignored on'),
  inject: (port, { nodes }) =>
    healedBy(port.failDisk(nodes, 'lying'), () =>
      andThen(port.losePower?.(nodes), () => andThen(port.healDisk(nodes), () => port.restart(nodes))),
    ),
};

/** Adds `syncMs` to every fsync, as on a worn-out or shared disk. */
export const slowDisk: Fault<NodesFields & { readonly syncMs: number }> = {
  kind: 'slow-disk',
  summary: 'adds latency to fsync',
  needs: ['fsync'],
  optIn: true,
  fields: z.object({ nodes: nodeList, syncMs: z.number().positive() }),
  draw: (nodes) => fc.record({ nodes: someNodes(nodes), syncMs: fc.constantFrom(10, 50, 200, 500, 1_000) }),
  describe: ({ nodes, syncMs }) =>
    typeof syncMs === 'number'
      ? describeNodes(`fsync delayed by ${formatDuration(syncMs * 1e6)} on`)({ nodes })
      : undefined,
  inject: (port, { nodes, syncMs }) =>
    healedBy(port.slowDisk?.(nodes, syncMs), () => port.slowDisk?.(nodes, 0)),
};

/** Restarts nodes with empty disks. */
export const wipe: Fault<NodesFields> = {
  kind: 'wipe',
  summary: 'kills nodes and restarts them with empty disks',
  needs: ['diskImage'],
  mayBreak: {
    guarantees: 'all',
    because: 'a wiped node has forgotten its acknowledged writes and its votes',
  },
  ...onSomeNodes,
  describe: describeNodes('disk wiped on'),
  inject: (port, { nodes }) =>
    andThen(port.kill(nodes, 'kept'), () =>
      healedBy(required(port, 'disks').wipe(nodes), () => port.restart(nodes)),
    ),
};

/** Backs up disks when the fault starts. When it ends, the nodes are killed and restarted from those backups. */
export const restore: Fault<NodesFields> = {
  kind: 'restore',
  summary: 'backs up disks, and later restarts their nodes from the stale backups',
  needs: ['diskImage'],
  mayBreak: {
    guarantees: 'all',
    because: 'a node restored from a backup has forgotten its later acknowledged writes and votes',
  },
  ...onSomeNodes,
  describe: describeNodes('stale backup restored on'),
  inject(port, { nodes }) {
    const disks = required(port, 'disks');
    return healedBy(disks.copy(nodes), () =>
      andThen(port.kill(nodes, 'kept'), () => andThen(disks.restore(nodes), () => port.restart(nodes))),
    );
  },
};
