import fc from 'fast-check';
import { z } from 'zod';
import { describeNodes } from '../api/fault-fields.js';
import type { Fault } from '../api/fault.js';
import { someNodes } from './some-nodes.js';

type PauseFields = { readonly nodes: readonly string[] };

/** Nodes stop without ending, as with SIGSTOP, a long garbage collection or a frozen virtual machine. */
export const pause: Fault<PauseFields> = {
  kind: 'pause',
  summary: 'stops nodes with SIGSTOP and lets them go on later',
  needs: ['pause'],
  fields: z.object({ nodes: z.array(z.string()) }),
  draw: (nodes) => fc.record({ nodes: someNodes(nodes) }),
  describe: describeNodes('pause'),
  inject(port, { nodes }) {
    const paused = port.pause(nodes);
    const heal = () => port.resume(nodes);
    return paused ? paused.then(() => heal) : heal;
  },
};
