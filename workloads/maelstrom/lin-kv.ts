import fc from 'fast-check';
import type { OperationDraft, Workload } from 'splitbrain';
import { z } from 'zod';
import { drawKey } from '../draw-key.js';
import { mixed } from '../mixed.js';
import { uniqueValue } from '../unique-value.js';
import { numberedKeys } from './numbered-keys.js';

type LinKvOptions = {
  readonly keys: number;
  readonly reads: number;
  readonly cas: number;
};

/** Values of keys with compare-and-sets. There are only a few, so that a compare-and-set often succeeds. */
const fewValues = fc.integer({ min: 0, max: 4 });

/**
 * Clients read, write, and compare-and-set keys of a store. Half of the keys are only read and written, with unique
 * values; the others have a few values and compare-and-sets as well.
 */
export const linKv: Workload<LinKvOptions> = {
  name: 'lin-kv',
  summary: 'reads, writes and compare-and-sets of a linearizable key-value store (Maelstrom)',
  options: z.strictObject({
    keys: z.int().min(1).max(1000).default(10).describe('how many keys there are'),
    reads: z.number().min(0).max(1).default(0.5).describe('share of reads among the operations'),
    cas: z
      .number()
      .min(0)
      .max(1)
      .default(0.5)
      .describe('share of compare-and-sets among the changes of keys that have them'),
  }),
  operations: ['read', 'write', 'cas'],
  model: 'cas-register',
  guarantees: ['linearizability'],
  keyNames: numberedKeys,
  final: [{ f: 'read', each: 'key' }],
  step: ({ client, nodeCount, keys, options }) =>
    drawKey(keys, 0).chain((key) => {
      const at = { key, node: client % nodeCount };
      const has = keys.indexOf(key) % 2 === 1;
      const change: fc.Arbitrary<OperationDraft> = has
        ? mixed(
            options.cas,
            fc.tuple(fewValues, fewValues).map((value) => ({ ...at, f: 'cas', value })),
            fewValues.map((value) => ({ ...at, f: 'write', value })),
          )
        : fc.constant({ ...at, f: 'write', value: uniqueValue });
      return mixed(options.reads, fc.constant({ ...at, f: 'read' }), change);
    }),
};
