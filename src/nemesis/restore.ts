import fc from 'fast-check';
import { z } from 'zod';
import { describeNodes } from '../api/fault-fields.js';
import type { Fault } from '../api/fault.js';
import { afterwards, disksOf, nodeList } from './machines.js';
import { someNodes } from './some-nodes.js';

type RestoreFields = { readonly nodes: readonly string[] };

/**
 * The disks of some nodes are copied when the fault begins. When it ends, the nodes stop and come back with the copies.
 */
export const restore: Fault<RestoreFields> = {
  kind: 'restore',
  summary: 'copies disks, and later restarts their nodes from the copies, as from a backup',
  needs: ['diskImage'],
  mayBreak: {
    guarantees: 'all',
    because: 'a node that comes back from an old copy has forgotten what it acknowledged and voted since',
  },
  fields: z.object({ nodes: nodeList }),
  draw: (nodes) => fc.record({ nodes: someNodes(nodes) }),
  describe: describeNodes('old copy of the disk restored at'),
  inject: (port, { nodes }) =>
    afterwards(
      disksOf(port).copy(nodes),
      () => () =>
        afterwards(port.kill(nodes, 'kept'), () =>
          afterwards(disksOf(port).restore(nodes), () => port.restart(nodes)),
        ),
    ),
};
