import fc from 'fast-check';
import type { Workload } from 'splitbrain';
import { z } from 'zod';
import { drawKey } from './draw-key.js';
import { uniqueValue } from './unique-value.js';

type CacheOptions = {
  readonly keys: number;
  readonly renewals: number;
};

/**
 * Clients look something up, and some of them write it again, as if it had been missing or too old. Whatever is lost can be
 * fetched from elsewhere, so only one thing matters: nobody reads what was never written.
 */
export const cache: Workload<CacheOptions> = {
  name: 'cache',
  summary:
    'values that are looked up, and written again when they are missing or old; a lost write does no harm',
  options: z.strictObject({
    keys: z.int().min(1).max(1000).default(50).describe('number of values'),
    renewals: z
      .number()
      .min(0)
      .max(1)
      .default(0.2)
      .describe('share of lookups after which a value is written'),
  }),
  operations: ['read', 'write', 'inspect'],
  guarantees: ['integrity', 'liveness'],
  step: ({ client, nodeCount, keys, options }) =>
    fc
      .record({
        key: drawKey(keys, 0),
        isRenewed: fc.nat({ max: 999 }).map((part) => part < options.renewals * 1000),
      })
      .map(({ key, isRenewed }) => {
        const at = { key, node: client % nodeCount };
        return [{ ...at, f: 'read' }, ...(isRenewed ? [{ ...at, f: 'write', value: uniqueValue }] : [])];
      }),
};
