import fc from 'fast-check';
import type { Workload } from 'splitbrain';
import { z } from 'zod';
import { drawKey } from './draw-key.js';
import { mixed } from './mixed.js';
import { uniqueValue } from './unique-value.js';

type AppendLogOptions = {
  readonly keys: number;
  readonly reads: number;
  readonly hot: number;
};

/** Clients append to logs, and read them as a whole. */
export const appendLog: Workload<AppendLogOptions> = {
  name: 'append-log',
  summary: 'unique values appended to several logs, which are read as a whole, at any node',
  options: z.strictObject({
    keys: z.int().min(1).max(1000).default(5).describe('number of logs'),
    reads: z.number().min(0).max(1).default(0.4).describe('share of reads among the operations'),
    hot: z.number().min(0).max(1).default(0).describe('share of operations that go to the first log'),
  }),
  operations: ['read', 'append', 'inspect'],
  model: 'append-log',
  guarantees: ['convergence', 'liveness', 'linearizability', 'set-full', 'set-recency', 'log-prefix'],
  step: ({ nodeCount, keys, options }) => {
    const place = { key: drawKey(keys, options.hot), node: fc.nat({ max: nodeCount - 1 }) };
    return mixed(
      options.reads,
      fc.record({ f: fc.constant('read'), ...place }),
      fc.record({ f: fc.constant('append'), ...place, value: fc.constant(uniqueValue) }),
    );
  },
};
