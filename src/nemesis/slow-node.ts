import fc from 'fast-check';
import { z } from 'zod';
import { nodesOf } from '../api/fault-fields.js';
import type { Fault } from '../api/fault.js';
import { formatDuration } from '../base/format.js';
import { machinesOf, nodeList } from './machines.js';
import { someNodes } from './some-nodes.js';

type SlowNodeFields = {
  readonly nodes: readonly string[];
  /** Time that a node takes to process each message, one after the other. */
  readonly messageMs: number;
};

/** Nodes process messages slowly, as with too little processor time; other messages wait meanwhile. */
export const slowNode: Fault<SlowNodeFields> = {
  kind: 'slow-node',
  summary: 'lets nodes take long over each message',
  needs: ['hardware'],
  fields: z.object({ nodes: nodeList, messageMs: z.number().positive() }),
  draw: (nodes) =>
    fc.record({ nodes: someNodes(nodes), messageMs: fc.constantFrom(0.2, 0.5, 1, 2, 5, 10, 20) }),
  describe({ nodes, messageMs }) {
    const whose = nodesOf(nodes);
    if (whose === undefined || typeof messageMs !== 'number') return undefined;
    return `${formatDuration(messageMs * 1e6)} for each message at ${whose}`;
  },
  inject(port, { nodes, messageMs }) {
    const machines = machinesOf(port);
    machines.slow(nodes, messageMs);
    return () => machines.slow(nodes, 0);
  },
};
