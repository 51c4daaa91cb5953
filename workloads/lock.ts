import fc from 'fast-check';
import type { Workload } from 'splitbrain';
import { z } from 'zod';
import { drawKey } from './draw-key.js';
import { uniqueValue } from './unique-value.js';

type LockOptions = {
  readonly keys: number;
  readonly stalls: number;
  readonly stallMs: number;
};

/**
 * Clients acquire a lock, write to the resource that it protects, and release it. Some are paused in between without
 * noticing it, like a process during a long garbage collection.
 */
export const lock: Workload<LockOptions> = {
  name: 'lock',
  summary:
    'locks taken and released, and writes to what they protect, by clients that may stand still meanwhile',
  options: z.strictObject({
    keys: z.int().min(1).max(100).default(5).describe('number of locks'),
    stalls: z
      .number()
      .min(0)
      .max(1)
      .default(0.2)
      .describe('share of lock holders that are paused before they write a second time'),
    stallMs: z.number().min(1).default(500).describe('maximum length of such a pause, in milliseconds'),
  }),
  operations: ['acquire', 'fenced-write', 'release', 'read', 'inspect'],
  guarantees: ['convergence', 'liveness', 'mutual-exclusion', 'fencing'],
  step: ({ nodeCount, keys, options }) =>
    fc
      .record({
        key: drawKey(keys, 0),
        node: fc.nat({ max: nodeCount - 1 }),
        isStalled: fc.nat({ max: 999 }).map((part) => part < options.stalls * 1000),
        stallMs: fc.integer({ min: 1, max: Math.ceil(options.stallMs) }),
      })
      .map(({ key, node, isStalled, stallMs }) => {
        const at = { key, node };
        const write = { ...at, f: 'fenced-write', value: uniqueValue };
        return [
          { ...at, f: 'acquire' },
          write,
          ...(isStalled ? [{ ...write, afterMs: stallMs }] : []),
          { ...at, f: 'release' },
        ];
      }),
};
