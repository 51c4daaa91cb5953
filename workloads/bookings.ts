import fc from 'fast-check';
import type { Workload } from 'splitbrain';
import { z } from 'zod';
import { drawKey } from './draw-key.js';
import { mixed } from './mixed.js';

type BookingOptions = {
  readonly keys: number;
  readonly reads: number;
  readonly hours: number;
};

/** Users book meeting rooms, each for an hour or two. */
export const bookings: Workload<BookingOptions> = {
  name: 'bookings',
  summary: 'meeting rooms that users book for an hour or two',
  options: z.strictObject({
    keys: z.int().min(1).max(1000).default(5).describe('number of rooms'),
    reads: z.number().min(0).max(1).default(0.2).describe('share of reads among the operations'),
    hours: z.int().min(2).default(200).describe('number of hours that can be booked'),
  }),
  operations: ['read', 'book', 'inspect'],
  guarantees: ['convergence', 'liveness', 'no-double-booking'],
  step: ({ client, nodeCount, keys, options }) => {
    const place = { key: drawKey(keys, 0), node: fc.constant(client % nodeCount) };
    const time = fc
      .tuple(fc.nat({ max: options.hours - 2 }), fc.integer({ min: 1, max: 2 }))
      .map(([from, length]) => ({ from, to: from + length }));
    return mixed(
      options.reads,
      fc.record({ f: fc.constant('read'), ...place }),
      fc.record({ f: fc.constant('book'), ...place, value: time }),
    );
  },
};
