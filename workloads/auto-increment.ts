import fc from 'fast-check';
import type { Workload } from 'splitbrain';
import { z } from 'zod';
import { drawKey } from './draw-key.js';
import { mixed } from './mixed.js';
import { uniqueValue } from './unique-value.js';

type AutoIncrementOptions = {
  readonly keys: number;
  readonly lookUps: number;
};

/**
 * Users sign up, get the next id, and look at their own page. A cache outside the replicated store fills it by their id.
 * In GitHub's incident of September 2012, ids were given out a second time after a failover.
 */
export const autoIncrement: Workload<AutoIncrementOptions> = {
  name: 'auto-increment',
  summary: 'rows inserted under the next id, and looked up by it in a cache that a second system keeps',
  options: z.strictObject({
    keys: z.int().min(1).max(100).default(2).describe('number of tables'),
    lookUps: z.number().min(0).max(1).default(0.5).describe('share of look-ups among the operations'),
  }),
  operations: ['insert', 'look-up', 'read', 'inspect'],
  guarantees: ['convergence', 'liveness', 'unique-ids', 'own-row'],
  step: ({ nodeCount, keys, options }) => {
    const place = { key: drawKey(keys, 0), node: fc.nat({ max: nodeCount - 1 }) };
    return mixed(
      options.lookUps,
      fc.record({ f: fc.constant('look-up'), ...place }),
      fc.record({ f: fc.constant('insert'), ...place, value: fc.constant(uniqueValue) }),
    );
  },
};
