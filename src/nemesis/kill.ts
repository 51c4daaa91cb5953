import fc from 'fast-check';
import { z } from 'zod';
import type { UnsyncedOutcome } from '../api/cluster.js';
import { nodesOf } from '../api/fault-fields.js';
import type { Fault } from '../api/fault.js';
import { showText } from '../base/escape.js';
import { someNodes } from './some-nodes.js';

const fates = ['kept', 'lost', 'torn'] as const satisfies readonly UnsyncedOutcome[];

type KillFields = {
  readonly nodes: readonly string[];
  /** Fate of data that was written but not synced. */
  readonly unsynced: UnsyncedOutcome;
};

/**
 * Nodes are killed, and start again when the fault ends, with what their disks hold. In simulation this can be a power
 * failure, which loses or tears data that was not synced. On real clusters it is kill -9, after which the operating
 * system still writes everything.
 */
export const kill: Fault<KillFields> = {
  kind: 'kill',
  summary: 'ends nodes with kill -9 (in simulation also: power failure) and restarts them',
  needs: ['kill'],
  fields: z.object({ nodes: z.array(z.string()), unsynced: z.enum(fates) }),
  draw: (nodes) => fc.record({ nodes: someNodes(nodes), unsynced: fc.constantFrom(...fates) }),
  describe({ nodes, unsynced }) {
    const whose = nodesOf(nodes);
    if (whose === undefined) return undefined;
    return `kill ${whose}${typeof unsynced === 'string' ? ` (unsynced data ${showText(unsynced, 20)})` : ''}`;
  },
  inject(port, { nodes, unsynced }) {
    const killed = port.kill(nodes, unsynced);
    const heal = () => port.restart(nodes);
    return killed ? killed.then(() => heal) : heal;
  },
};
