// Renders a campaign as workflow commands, which GitHub Actions displays as annotations of the job.

import type { CampaignRecord } from '../src/search/campaign/record.js';
import { campaignVerdict } from '../src/search/campaign/tally.js';
import {
  campaignSummary,
  describeFailure,
  describeUnseenFailures,
  failuresWithRuns,
  failureTitle,
  reproduceCommands,
} from './model/campaign.js';
import { verdictLabel } from './model/verdict.js';

/** Maximum number of annotations of one level that GitHub shows for a step. */
const MAX_ANNOTATIONS = 10;

/** Returns one annotation per failure. Without failures, the verdict is annotated unless it is a clean pass. */
export function githubAnnotations(record: CampaignRecord): string[] {
  const annotations = failuresWithRuns(record)
    .slice(0, MAX_ANNOTATIONS)
    .map((saved) => {
      const lines = [...describeFailure(saved), ...reproduceCommands(saved)];
      return annotation(
        saved.failure.known ? 'notice' : 'error',
        failureTitle(saved.failure),
        lines.join('\n'),
      );
    });
  const valid = campaignVerdict(record);
  const isClean =
    valid === true && !Object.values(record.tally.cells).some((cell) => cell.unclaimedViolations);
  if (annotations.length === 0 && !isClean) {
    const level = { PASS: 'notice', FAIL: 'error', UNKNOWN: 'warning' }[verdictLabel(valid)];
    annotations.push(annotation(level, 'splitbrain', campaignSummary(record)));
  }
  return [
    ...annotations,
    ...describeUnseenFailures(record).map((text) => annotation('notice', 'splitbrain', text)),
  ];
}

function annotation(level: string, title: string, message: string): string {
  return `::${level} title=${title.replace(/[%\r\n:,]/g, encodeURIComponent)}::${message.replace(/[%\r\n]/g, encodeURIComponent)}`;
}
