import fc from 'fast-check';
import { z } from 'zod';
import type { Link } from '../api/cluster.js';
import { linksOf, listLinks } from '../api/fault-fields.js';
import type { Fault } from '../api/fault.js';
import { impair } from './impair.js';
import { linkList, someLinks } from './some-links.js';

type SlowLinkFields = {
  readonly links: readonly Link[];
  /** Factor by which latencies grow, up to a second. */
  readonly factor: number;
};

/** From a busy link to one over which an operation takes about as long as its client waits. */
const factor = fc.oneof(
  fc.integer({ min: 2, max: 10 }),
  fc.integer({ min: 10, max: 100 }),
  fc.integer({ min: 100, max: 1_000 }),
);

/** Messages sent on some links during the fault take many times as long as usual, but at most a second. */
export const slowLink: Fault<SlowLinkFields> = {
  kind: 'slow-link',
  summary: 'multiplies the latency of some links',
  needs: ['delay'],
  fields: z.object({ links: linkList, factor: z.number().positive() }),
  draw: (nodes) => fc.record({ links: someLinks(nodes), factor }),
  describe({ links, factor }) {
    const slow = linksOf(links);
    return slow && typeof factor === 'number' ? `links ${factor}× as slow: ${listLinks(slow)}` : undefined;
  },
  inject: (port, { links, factor }) => impair(port, links, { latencyFactor: factor }, { latencyFactor: 1 }),
};
