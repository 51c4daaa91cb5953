import type { Leadership } from './leadership.js';
import type { SingleLeaderOptions } from './options.js';
import type { SingleLeaderBug } from './bugs.js';

/**
 * Calls back with true when a leader may answer a read from the data that it shows then, or with false when it no
 * longer leads.
 */
export function whenReadable(
  { leaderReads }: SingleLeaderOptions,
  bugs: ReadonlySet<SingleLeaderBug>,
  leadership: Leadership,
  then: (leads: boolean) => void,
): void {
  if (leaderReads === 'local') then(true);
  else if (!leadership.isReady) then(bugs.has('read-before-ready'));
  else if (leaderReads === 'lease' && leadership.hasLease()) then(true);
  else leadership.confirm(then);
}
