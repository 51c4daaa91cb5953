import fc from 'fast-check';
import { z } from 'zod';
import type { Fault } from '../api/fault.js';
import { showName } from '../base/escape.js';

type BadMemoryFields = { readonly node: string };

/** A bit flips in the memory of a node, in data whose checksum has already been verified. Healing does nothing. */
export const badMemory: Fault<BadMemoryFields> = {
  kind: 'bad-memory',
  summary: 'a bit flips in what a node holds in memory, where no checksum tells',
  needs: [],
  mayBreak: {
    guarantees: 'all',
    because: 'a replica may show and pass on what it never wrote',
  },
  adminCommand: 'damage',
  fields: z.object({ node: z.string() }),
  draw: (nodes) => fc.record({ node: fc.constantFrom(...nodes) }),
  describe({ node }) {
    return typeof node === 'string' ? `bit flipped in the memory of ${showName(node)}` : undefined;
  },
  inject(port, { node }) {
    port.adminCommand(node, { type: 'damage' });
    return () => {};
  },
};
