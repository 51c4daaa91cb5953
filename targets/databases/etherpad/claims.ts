import type { Claim } from 'splitbrain';
import type { EtherpadOptions } from './options.js';

/** Returns the guarantees that Etherpad promises with these options ("Etherpad and EasySync Technical Manual"). */
export function claims({ database, afterCut }: EtherpadOptions, nodeCount: number): readonly Claim[] {
  const claimed: Claim[] = [];
  // A page that connects again may keep edits to itself until its user edits once more: issue 5108 of Etherpad.
  if (nodeCount > 1 && afterCut === 'reload') {
    claimed.push({
      guarantee: 'convergence',
      because: 'changes that are merged give the same text, whichever came first',
    });
  }
  // The settings of Etherpad say that the other one is for tests and development.
  if (database === 'sqlite') {
    claimed.push({
      guarantee: 'intention-preservation',
      because: 'merging preserves the intent of all changes, and the server saves each of them',
    });
  }
  return claimed;
}
