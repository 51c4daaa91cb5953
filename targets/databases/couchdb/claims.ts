import type { Claim } from 'splitbrain';
import type { CouchOptions } from './options.js';

/** Returns the guarantees that CouchDB promises with these options ("Replication and conflict model" in the documentation of version 3.3). */
export function claims({ conflicts }: CouchOptions, nodeCount: number): readonly Claim[] {
  const claimed: Claim[] = [];
  if (nodeCount > 1) {
    claimed.push({
      guarantee: 'convergence',
      because: 'all nodes get all versions, and pick the same one without asking each other',
    });
  }
  if (nodeCount === 1 || conflicts === 'merged') {
    claimed.push({
      guarantee: 'informed-overwrites',
      because: 'a version stays until a client replaces it, and clients can ask for all',
    });
  }
  return claimed;
}
