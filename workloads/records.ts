import fc from 'fast-check';
import type { Workload } from 'splitbrain';
import { z } from 'zod';
import { drawKey } from './draw-key.js';
import { uniqueValue } from './unique-value.js';

type RecordOptions = {
  readonly keys: number;
  readonly reads: number;
  readonly deletions: number;
};

/** Clients write records, and delete some of them a moment later, often at another node. */
export const records: Workload<RecordOptions> = {
  name: 'records',
  summary: 'records that are written, some of which are deleted again',
  options: z.strictObject({
    keys: z.int().min(1).max(1000).default(50).describe('number of records'),
    reads: z.number().min(0).max(1).default(0.3).describe('share of reads among the operations'),
    deletions: z
      .number()
      .min(0)
      .max(1)
      .default(0.5)
      .describe('share of writes that are followed by a deletion'),
  }),
  operations: ['read', 'write', 'delete', 'inspect'],
  guarantees: ['convergence', 'liveness', 'record-total'],
  step: ({ client, nodeCount, keys, options }) =>
    fc
      .record({
        key: drawKey(keys, 0),
        isRead: fc.nat({ max: 999 }).map((part) => part < options.reads * 1000),
        isDeleted: fc.nat({ max: 999 }).map((part) => part < options.deletions * 1000),
        afterMs: fc.integer({ min: 0, max: 300 }),
        elsewhere: fc.nat({ max: nodeCount - 1 }),
      })
      .map(({ key, isRead, isDeleted, afterMs, elsewhere }) => {
        const at = { key, node: client % nodeCount };
        if (isRead) return { ...at, f: 'read' };
        return [
          { ...at, f: 'write', value: uniqueValue },
          ...(isDeleted ? [{ key, node: elsewhere, f: 'delete', afterMs }] : []),
        ];
      }),
};
