import type { Claim } from 'splitbrain';
import { withImplied } from 'splitbrain/checkers';
import type { BucardoOptions } from './options.js';

/** Returns the guarantees that PostgreSQL and Bucardo promise with these options. */
export function claims({ transactions }: BucardoOptions): readonly Claim[] {
  const claimed: Claim[] = [
    { guarantee: 'convergence', because: 'of each row all nodes get the version that wins a conflict' },
  ];
  if (transactions === 'first') {
    claimed.push({
      guarantee: 'strong-read-committed',
      because: 'on one node each statement sees what was committed before it began',
    });
  }
  return withImplied(claimed);
}
