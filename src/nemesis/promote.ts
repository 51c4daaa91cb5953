import fc from 'fast-check';
import { z } from 'zod';
import type { Fault } from '../api/fault.js';
import { showName } from '../base/escape.js';

type PromoteFields = { readonly node: string };

/**
 * An operator makes a node the leader, whether or not there is one: a manual failover. Healing does nothing, except that servers
 * with commands of their own then follow the new leader, however long that takes.
 */
export const promote: Fault<PromoteFields> = {
  kind: 'promote',
  summary: 'an operator makes a node the leader, whether there is one or not',
  needs: [],
  adminCommand: 'promote',
  fields: z.object({ node: z.string() }),
  draw: (nodes) => fc.record({ node: fc.constantFrom(...nodes) }),
  describe({ node }) {
    return typeof node === 'string' ? `promote ${showName(node)} to leader` : undefined;
  },
  inject(port, { node }) {
    if (port.promote) {
      return port.promote(node).then((follow) => () => ({
        onSettled: (done, failed) => void follow().then(done, failed),
      }));
    }
    port.adminCommand(node, { type: 'promote' });
    return () => {};
  },
};
