import fc from 'fast-check';
import { z } from 'zod';
import { describeNodes } from '../api/fault-fields.js';
import type { Fault } from '../api/fault.js';
import { someNodes } from './some-nodes.js';

type PowerLossFields = { readonly nodes: readonly string[] };

/** Nodes lose power at the same moment, half of the time all of them, and start again with what their disks had synced. */
export const powerLoss: Fault<PowerLossFields> = {
  kind: 'power-loss',
  summary: 'nodes lose power, and with it what their disks had not synced',
  needs: ['kill', 'power'],
  mayBreak: {
    guarantees: ['durability', 'set-full', 'at-least-once'],
    because: 'systems with several copies may acknowledge a write before any disk has it',
  },
  fields: z.object({ nodes: z.array(z.string()) }),
  draw: (nodes) => fc.record({ nodes: fc.oneof(fc.constant([...nodes]), someNodes(nodes)) }),
  describe: describeNodes('power loss of'),
  inject(port, { nodes }) {
    const ended = port.losePower?.(nodes);
    const heal = () => port.restart(nodes);
    return ended ? ended.then(() => heal) : heal;
  },
};
