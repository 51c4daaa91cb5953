import type { Claim } from 'splitbrain';
import type { GitOptions } from './options.js';

/** Returns the guarantees that Git promises with these options (git-push(1) and gitattributes(5) of version 2.39). */
export function claims({ merging }: GitOptions): readonly Claim[] {
  // Of lines that both sides have added, "union" leaves the order open.
  if (merging === 'anywhere') return [];
  const because = 'a push is refused unless it adds to what the hub has';
  return [
    { guarantee: 'log-prefix', because },
    { guarantee: 'convergence', because },
  ];
}
