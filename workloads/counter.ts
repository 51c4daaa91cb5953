import fc from 'fast-check';
import type { Workload } from 'splitbrain';
import { z } from 'zod';
import { drawKey } from './draw-key.js';
import { mixed } from './mixed.js';

type CounterOptions = {
  readonly keys: number;
  readonly reads: number;
  readonly hot: number;
};

/** Clients increment counters by one, and read them. */
export const counter: Workload<CounterOptions> = {
  name: 'counter',
  summary: 'increments and reads of several counters, at any node',
  options: z.strictObject({
    keys: z.int().min(1).max(1000).default(5).describe('number of counters'),
    reads: z.number().min(0).max(1).default(0.4).describe('share of reads among the operations'),
    hot: z.number().min(0).max(1).default(0).describe('share of operations that go to the first counter'),
  }),
  operations: ['read', 'increment', 'inspect'],
  model: 'counter',
  guarantees: ['convergence', 'liveness', 'linearizability', 'counter-bounds', 'counter-total'],
  step: ({ nodeCount, keys, options }) =>
    fc.record({
      f: mixed(options.reads, fc.constant('read'), fc.constant('increment')),
      key: drawKey(keys, options.hot),
      node: fc.nat({ max: nodeCount - 1 }),
    }),
};
