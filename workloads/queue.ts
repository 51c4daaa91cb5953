import fc from 'fast-check';
import type { Workload } from 'splitbrain';
import { z } from 'zod';
import { drawKey } from './draw-key.js';
import { mixed } from './mixed.js';
import { uniqueValue } from './unique-value.js';

type QueueOptions = { readonly keys: number; readonly dequeues: number };

/** Clients put messages into queues and take them out. In the end all queues are emptied, so that no message can hide. */
export const queue: Workload<QueueOptions> = {
  name: 'queue',
  summary: 'messages put into queues and taken out, until in the end all queues are emptied',
  options: z.strictObject({
    keys: z.int().min(1).max(100).default(3).describe('number of queues'),
    dequeues: z
      .number()
      .min(0)
      .max(1)
      .default(0.4)
      .describe('share of operations that take a message out; with less than half, queues grow'),
  }),
  operations: ['enqueue', 'dequeue', 'drain'],
  guarantees: ['total-queue', 'at-least-once', 'at-most-once'],
  final: [{ f: 'drain', each: 'key' }],
  step: ({ nodeCount, keys, options }) => {
    const place = { key: drawKey(keys, 0), node: fc.nat({ max: nodeCount - 1 }) };
    return mixed(
      options.dequeues,
      fc.record({ f: fc.constant('dequeue'), ...place }),
      fc.record({ f: fc.constant('enqueue'), ...place, value: fc.constant(uniqueValue) }),
    );
  },
};
