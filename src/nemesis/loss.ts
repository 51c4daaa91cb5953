import fc from 'fast-check';
import { z } from 'zod';
import type { Link } from '../api/cluster.js';
import { linksOf, listLinks, percentOf } from '../api/fault-fields.js';
import type { Fault } from '../api/fault.js';
import { impair } from './impair.js';
import { linkList, someLinks } from './some-links.js';

type LossFields = {
  readonly links: readonly Link[];
  /** Share of the messages or packets that is lost, in [0, 1]. */
  readonly share: number;
};

/**
 * Some links lose a share of what is sent on them: messages in simulation, packets on real clusters. There TCP sends
 * lost packets again, so messages come late, until the connection is given up.
 */
export const loss: Fault<LossFields> = {
  kind: 'loss',
  summary: 'some links lose a share of their messages (on real clusters: of packets)',
  needs: ['loss'],
  fields: z.object({ links: linkList, share: z.number().min(0).max(1) }),
  draw: (nodes) =>
    fc.record({
      links: someLinks(nodes),
      share: fc.integer({ min: 5, max: 90 }).map((hundredths) => hundredths / 100),
    }),
  describe({ links, share }) {
    const lossy = linksOf(links);
    if (!lossy || typeof share !== 'number') return undefined;
    return `loss of ${percentOf(share)} %: ${listLinks(lossy)}`;
  },
  inject: (port, { links, share }) => impair(port, links, { loss: share }, { loss: 0 }),
};
