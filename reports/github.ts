import type { CampaignRecord } from '../src/search/campaign/record.js';
import { campaignVerdict, failuresByFrequency } from '../src/search/campaign/tally.js';
import { campaignAnswer, failureTitle, keptOf, notSeenWords, toldFailure } from './model/campaign.js';

/** Maximum number of annotations of one level that GitHub shows for a step. */
const MAX_SHOWN = 10;

/**
 * Returns a campaign's failures as workflow commands of GitHub Actions, one on each line, which GitHub shows beside the
 * job.
 */
export function githubAnnotations(record: CampaignRecord): string[] {
  const { tally, saved: kept } = record;
  const failures = failuresByFrequency(tally).slice(0, MAX_SHOWN);
  const notSeen = notSeenWords(record).map((text) => `::notice title=splitbrain::${message(text)}`);
  if (failures.length > 0) {
    const told = failures.map((failure) => {
      const lines = toldFailure(keptOf(failure, kept) ?? { failure, command: '' });
      const level = failure.known ? 'notice' : 'error';
      return `::${level} title=${property(failureTitle(failure))}::${message(lines.join('\n'))}`;
    });
    return [...told, ...notSeen];
  }
  const valid = campaignVerdict(record);
  if (valid === true && !Object.values(tally.cells).some(({ unclaimedViolations: beside }) => beside))
    return notSeen;
  const level = valid === true ? 'notice' : valid === false ? 'error' : 'warning';
  return [`::${level} title=splitbrain::${message(campaignAnswer(record))}`, ...notSeen];
}

const message = (text: string): string =>
  text.replaceAll('%', '%25').replaceAll('\r', '%0D').replaceAll('\n', '%0A');

const property = (text: string): string => message(text).replaceAll(':', '%3A').replaceAll(',', '%2C');
