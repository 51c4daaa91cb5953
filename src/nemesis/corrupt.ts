import fc from 'fast-check';
import { z } from 'zod';
import type { Link } from '../api/cluster.js';
import { linksOf, listLinks, percentOf } from '../api/fault-fields.js';
import type { Fault } from '../api/fault.js';
import { impair } from './impair.js';
import { linkList, someLinks } from './some-links.js';

type CorruptFields = {
  readonly links: readonly Link[];
  /** Share of the messages in which a bit is flipped, in [0, 1]. */
  readonly share: number;
};

/** Some links flip bits. A message with a wrong checksum is dropped, so replicas see it as lost. */
export const corrupt: Fault<CorruptFields> = {
  kind: 'corrupt',
  summary: 'some links flip bits in a share of their messages, which checksums reveal',
  needs: ['corrupt'],
  fields: z.object({ links: linkList, share: z.number().min(0).max(1) }),
  draw: (nodes) =>
    fc.record({
      links: someLinks(nodes),
      share: fc.integer({ min: 1, max: 50 }).map((hundredths) => hundredths / 100),
    }),
  describe({ links, share }) {
    const damaging = linksOf(links);
    if (!damaging || typeof share !== 'number') return undefined;
    return `corruption of ${percentOf(share)} %: ${listLinks(damaging)}`;
  },
  inject: (port, { links, share }) => impair(port, links, { corruption: share }, { corruption: 0 }),
};
