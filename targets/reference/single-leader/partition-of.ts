import type { SingleLeaderOptions } from './options.js';

/** Options that decide how keys are spread over partitions. */
export type Partitioning = Pick<SingleLeaderOptions, 'partitions' | 'placement'>;

/**
 * Returns the partition of a key, from 0. It depends on the hash of the whole key, or of the part before the first `/`,
 * so that keys of one group share a partition.
 */
export function partitionOf(key: string, { partitions, placement }: Partitioning): number {
  if (!(partitions > 1)) return 0;
  const slash = placement === 'group' ? key.indexOf('/') : -1;
  return hash(slash < 0 ? key : key.slice(0, slash)) % partitions;
}

/** Returns the FNV-1a hash of a text. The finalizer of MurmurHash3 makes its low bits as good as the high ones. */
function hash(text: string): number {
  let word = 0x811c9dc5;
  for (let i = 0; i < text.length; i++) word = Math.imul(word ^ text.charCodeAt(i), 0x01000193);
  word = Math.imul(word ^ (word >>> 16), 0x85ebca6b);
  word = Math.imul(word ^ (word >>> 13), 0xc2b2ae35);
  return (word ^ (word >>> 16)) >>> 0;
}
