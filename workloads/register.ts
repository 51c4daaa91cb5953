import type { Workload } from 'splitbrain';
import { z } from 'zod';
import { chance, keyFrom } from './draw-key.js';
import { drawnBy } from './drawn-by.js';
import { uniqueValue } from './unique-value.js';

type RegisterOptions = {
  readonly keys: number;
  readonly reads: number;
  readonly hot: number;
};

/** Clients read and write single registers. Each client always uses the same node. */
export const register: Workload<RegisterOptions> = {
  name: 'register',
  summary: 'reads and writes of several registers; every client stays with its node',
  options: z.strictObject({
    keys: z.int().min(1).max(1000).default(5).describe('number of registers'),
    reads: z.number().min(0).max(1).default(0.5).describe('share of reads among the operations'),
    hot: z.number().min(0).max(1).default(0).describe('share of operations that go to the first register'),
  }),
  operations: ['read', 'write', 'inspect'],
  guarantees: [
    'read-your-writes',
    'monotonic-reads',
    'monotonic-writes',
    'writes-follow-reads',
    'safe-register',
    'regular-register',
    'bounded-staleness',
    'durability',
    'convergence',
    'strong-eventual-consistency',
    'liveness',
    'terry-read-your-writes',
    'terry-monotonic-reads',
    'terry-monotonic-writes',
    'terry-writes-follow-reads',
    'integrity',
    'write-quorum',
    'pram',
    'causal-consistency',
    'causal-memory',
    'causal-convergence',
    'sequential-consistency',
    'linearizability',
  ],
  step({ client, nodeCount, keys, options }) {
    const isRead = chance(options.reads);
    const drawnKey = keyFrom(keys, options.hot);
    const node = client % nodeCount;
    return drawnBy((random) => {
      const reads = isRead(random);
      const key = drawnKey(random);
      // Every seed has had this draw since operations were records of fast-check.
      random.nextInt(0, 1);
      return reads ? { f: 'read', key, node } : { f: 'write', key, node, value: uniqueValue };
    });
  },
};
