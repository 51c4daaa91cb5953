import { pluralize } from '../../src/base/format.js';
import { describes } from '../../src/search/campaign/known-failures.js';
import type { FailureTally, Tally } from '../../src/search/campaign/tally.js';
import type { CampaignRecord } from './record.js';

/** Says until when a failure counts as known, or that it no longer does; undefined for a new one. */
export function knownWords({ known, overdue }: FailureTally): string | undefined {
  if (known) return `Known until ${known.until}: ${known.issue}`;
  return overdue && `Was known until ${overdue.until}, which is over: ${overdue.issue}`;
}

/**
 * Says which known failures a whole campaign did not show, a sentence for each. Failures of cells that the campaign does
 * not have are left out.
 */
export function notSeenWords({
  campaign,
  shard,
  tally,
  complete,
  stoppedAfter,
  knownFailures = [],
}: CampaignRecord): string[] {
  if (!complete || stoppedAfter !== undefined || shard.count > 1) return [];
  const failures = Object.values(tally.failures);
  return knownFailures.flatMap((known) => {
    const { cell, kind, crash, issue } = known;
    const cells = campaign.cells.filter(({ name }) => cell === undefined || name === cell);
    if (cells.length === 0 || failures.some((failure) => describes(known, failure))) return [];
    const seeds = cell === undefined ? tally.seeds : seedsIn(tally, cell);
    const place = cell === undefined ? '' : ` of ${cell}`;
    return [
      `The known failure ${kind ?? `“${crash}”`} did not occur in ${pluralize(seeds, 'seed')}${place}. If it is mended, take it off the list: ${issue}`,
    ];
  });
}

function seedsIn({ cells }: Tally, name: string): number {
  const { valid, unknown, invalid } = cells[name] ?? { valid: 0, unknown: 0, invalid: 0 };
  return valid + unknown + invalid;
}
