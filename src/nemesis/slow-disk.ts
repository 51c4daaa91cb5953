import fc from 'fast-check';
import { z } from 'zod';
import { nodesOf } from '../api/fault-fields.js';
import type { Fault } from '../api/fault.js';
import { formatDuration } from '../base/format.js';
import { nodeList } from './machines.js';
import { someNodes } from './some-nodes.js';

type SlowDiskFields = {
  readonly nodes: readonly string[];
  /** Milliseconds that each sync takes more than usual. */
  readonly syncMs: number;
};

/** Disks take long to sync, as those that are worn out, or that others use. */
export const slowDisk: Fault<SlowDiskFields> = {
  kind: 'slow-disk',
  summary: 'lets disks take long to sync',
  needs: ['fsync'],
  optIn: true,
  fields: z.object({ nodes: nodeList, syncMs: z.number().positive() }),
  draw: (nodes) => fc.record({ nodes: someNodes(nodes), syncMs: fc.constantFrom(10, 50, 200, 500, 1_000) }),
  describe({ nodes, syncMs }) {
    const whose = nodesOf(nodes);
    if (whose === undefined || typeof syncMs !== 'number') return undefined;
    return `syncs take ${formatDuration(syncMs * 1e6)} more at ${whose}`;
  },
  inject(port, { nodes, syncMs }) {
    const slowed = port.slowDisk?.(nodes, syncMs);
    const heal = () => port.slowDisk?.(nodes, 0);
    return slowed ? slowed.then(() => heal) : heal;
  },
};
