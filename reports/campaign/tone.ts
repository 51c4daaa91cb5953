import { campaignVerdict, type Tally } from '../../src/search/campaign/tally.js';
import { toneOf } from '../run/page/verdict-section.js';

/** Returns the tone in which pages show a campaign: known failures do not fail it, but it did not keep every promise. */
export function campaignTone(results: {
  readonly tally: Tally;
  readonly complete: boolean;
}): ReturnType<typeof toneOf> {
  const valid = campaignVerdict(results);
  const hasFailures = Object.keys(results.tally.failures).length > 0;
  return valid === true && hasFailures ? 'unknown' : toneOf(valid);
}
