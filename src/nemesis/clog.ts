import fc from 'fast-check';
import { z } from 'zod';
import type { Link } from '../api/cluster.js';
import { linksOf, listLinks } from '../api/fault-fields.js';
import type { Fault } from '../api/fault.js';
import { impair } from './impair.js';
import { linkList, someLinks } from './some-links.js';

const releases = ['at-once', 'spread'] as const;

type ClogFields = {
  readonly links: readonly Link[];
  /** Way in which delayed messages arrive: in order and at once, or each with a latency of its own. */
  readonly release: (typeof releases)[number];
};

/**
 * Links hold back all messages, and deliver them when the fault ends. Nothing is lost, but many messages are very old.
 */
export const clog: Fault<ClogFields> = {
  kind: 'clog',
  summary: 'links hold back all messages and deliver them later: at once, or spread',
  needs: ['clog'],
  fields: z.object({ links: linkList, release: z.enum(releases) }),
  draw: (nodes) => fc.record({ links: someLinks(nodes), release: fc.constantFrom(...releases) }),
  describe({ links, release }) {
    const held = linksOf(links);
    if (!held) return undefined;
    return `clog (released ${release === 'spread' ? 'bit by bit' : 'at once'}): ${listLinks(held)}`;
  },
  inject: (port, { links, release }) => impair(port, links, { clogged: release }, { clogged: false }),
};
