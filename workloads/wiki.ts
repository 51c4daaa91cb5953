import fc from 'fast-check';
import type { Workload } from 'splitbrain';
import { z } from 'zod';
import { drawKey } from './draw-key.js';
import { uniqueValue } from './unique-value.js';

type WikiOptions = {
  readonly keys: number;
  readonly saves: number;
  readonly thinkMs: number;
};

/**
 * Users open a page, think, and save it with something new. Each user always uses the same node. An `open` answers all
 * versions of the page, and whoever saves next replaces those.
 */
export const wiki: Workload<WikiOptions> = {
  name: 'wiki',
  summary: 'pages that users open, edit and save, at the same time as others',
  options: z.strictObject({
    keys: z.int().min(1).max(1000).default(5).describe('number of pages'),
    saves: z.number().min(0).max(1).default(0.6).describe('share of users who save what they have opened'),
    thinkMs: z
      .number()
      .min(0)
      .default(50)
      .describe('maximum time between opening and saving, in milliseconds'),
  }),
  operations: ['open', 'save', 'inspect'],
  guarantees: ['convergence', 'liveness', 'informed-overwrites'],
  final: [
    { f: 'inspect', each: 'node' },
    { f: 'open', each: 'key' },
  ],
  step: ({ client, nodeCount, keys, options }) =>
    fc
      .record({
        key: drawKey(keys, 0),
        isSaved: fc.nat({ max: 999 }).map((part) => part < options.saves * 1000),
        afterMs: fc.integer({ min: 0, max: Math.ceil(options.thinkMs) }),
      })
      .map(({ key, isSaved, afterMs }) => {
        const at = { key, node: client % nodeCount };
        return [
          { ...at, f: 'open' },
          ...(isSaved ? [{ ...at, f: 'save', value: uniqueValue, afterMs }] : []),
        ];
      }),
};
