import type { GuaranteeResult } from '../src/api/verdict.js';
import { escapeXml } from '../src/base/escape.js';
import { pluralize } from '../src/base/format.js';
import type { RunRecord } from '../src/run/record.js';
import type { CampaignRecord, SavedFailure } from '../src/search/campaign/record.js';
import { type FailureTally, newFailures } from '../src/search/campaign/tally.js';
import { activityWords } from './model/activity.js';
import { proofWords } from './model/anomalies.js';
import { gapSentences } from './model/campaign-evidence.js';
import { failureTitle, keptOf, knownWords, leftOutWords, thinIn, toldFailure } from './model/campaign.js';
import { titleOf } from './model/guarantees.js';
import { answer, headline } from './model/verdict.js';

/** Renders a run as JUnit XML, which every CI system reads, with a test case for each promise. */
export function renderRunJunit(run: RunRecord): string {
  const claimed = run.verdict.results.filter(({ claim }) => claim);
  const cases =
    claimed.length > 0
      ? claimed.map((result) => testCase(result, run))
      : [
          `  <testcase classname="${escapeXml(run.title)}" name="promises">\n    <skipped message="${escapeXml(answer(run.verdict))}"/>\n  </testcase>`,
        ];
  const gaps = (run.verdict.causes ?? []).filter(
    ({ kind }) => kind === 'too-little-activity' || kind === 'recovery-not-shown',
  );
  if (gaps.length > 0) {
    const message = escapeXml(gaps.map(({ text }) => text).join(' '));
    cases.push(
      `  <testcase classname="${escapeXml(run.title)}" name="evidence">\n    <skipped message="${message}"/>\n  </testcase>`,
    );
  }
  const activity = activityWords(run.verdict.evidence).join('; ');
  const count = (holds: boolean | 'unknown'): number =>
    claimed.filter((result) => result.holds === holds).length;
  return [
    '<?xml version="1.0" encoding="UTF-8"?>',
    `<testsuite name="${escapeXml(nameOf(run))}" tests="${cases.length}" failures="${count(false)}" skipped="${cases.filter((text) => text.includes('<skipped ')).length}">`,
    `  <properties><property name="verdict" value="${escapeXml(headline(run, { inFull: true, most: Infinity }))}"/>${activity && `<property name="evidence" value="${escapeXml(activity)}"/>`}</properties>`,
    ...cases,
    '</testsuite>',
    '',
  ].join('\n');
}

function testCase(result: GuaranteeResult, run: RunRecord): string {
  const { guarantee, holds, why, anomalyCount, evidence } = result;
  const open = `  <testcase classname="${escapeXml(run.title)}" name="${guarantee}"`;
  if (holds === true) return `${open}/>`;
  const inside =
    holds === 'unknown'
      ? `<skipped message="${escapeXml(why ?? `Only ${pluralize(evidence.checked, 'time')} could it have been seen to fail.`)}"/>`
      : `<failure type="${escapeXml(result.anomalies[0]?.kind ?? guarantee)}" message="${escapeXml(`${titleOf(guarantee)} is broken ${pluralize(anomalyCount, 'time')}`)}">${escapeXml([proofWords(result, run), run.replay ?? ''].join('\n'))}</failure>`;
  return `${open}>\n    ${inside}\n  </testcase>`;
}

const nameOf = ({ title, plan }: RunRecord): string =>
  plan ? `splitbrain ${title}, seed ${plan.seed}` : `splitbrain ${title}`;

/**
 * Renders a campaign as JUnit XML, which every CI system reads, with a test case for each cell of the matrix. The
 * failures of a cell name their seeds and the commands that reproduce them. Cells that could not be judged, or failed only
 * in known ways, are skipped.
 */
export function renderJunit(record: CampaignRecord): string {
  const { campaign, tally, saved: kept, wallMs } = record;
  const fresh = newFailures(tally);
  const cells = Object.entries(tally.cells);
  const cases = cells.map(([name, outcomes]) => {
    const failures = fresh.filter(({ cell }) => cell === name);
    const known = Object.values(tally.failures).filter((one) => one.known && one.cell === name);
    const thin = thinIn({ [name]: outcomes });
    const doubts = [
      ...known.map(knownFailureWords),
      ...doubtWords(outcomes.unknown, thin),
      ...gapSentences({ [name]: outcomes }),
    ];
    const inside =
      failures.length > 0
        ? failures.map((failure) => failureElement(keptOf(failure, kept) ?? { failure, command: '' }))
        : doubts.length > 0
          ? [`    <skipped message="${escapeXml(doubts.join('; '))}"/>`]
          : [];
    const open = `  <testcase classname="splitbrain torture" name="${escapeXml(name)}"`;
    return inside.length > 0 ? [`${open}>`, ...inside, '  </testcase>'].join('\n') : `${open}/>`;
  });
  const isSilent = tally.canaries.planted > 0 && tally.canaries.reported === 0;
  const canary =
    tally.canaries.planted === 0
      ? []
      : isSilent
        ? [
            '  <testcase classname="splitbrain torture" name="canary">\n    <failure message="None of the seeds with a planted bug was reported."/>\n  </testcase>',
          ]
        : ['  <testcase classname="splitbrain torture" name="canary"/>'];
  const leftOut = leftOutWords(record);
  const rest =
    leftOut === undefined
      ? []
      : [
          `  <testcase classname="splitbrain torture" name="all seeds">\n    <skipped message="${escapeXml(leftOut)}"/>\n  </testcase>`,
        ];
  const failed = cells.filter(([name]) => fresh.some(({ cell }) => cell === name));
  const skipped = [...cases, ...rest].filter((text) => text.includes('<skipped ')).length;
  const counts = `tests="${cases.length + canary.length + rest.length}" failures="${failed.length + (isSilent ? 1 : 0)}" skipped="${skipped}"`;
  return [
    '<?xml version="1.0" encoding="UTF-8"?>',
    `<testsuite name="splitbrain torture, seeds ${escapeXml(campaign.seed)}-…" ${counts} time="${(wallMs / 1000).toFixed(3)}">`,
    ...cases,
    ...canary,
    ...rest,
    '</testsuite>',
    '',
  ].join('\n');
}

function doubtWords(unknown: number, thin: readonly string[]): string[] {
  const words = [
    unknown > 0 && `${unknown} seeds could not be judged`,
    thin.length > 0 && `too little evidence for ${thin.join(', ')}`,
  ];
  return words.filter((part) => part !== false);
}

const knownFailureWords = (failure: FailureTally): string =>
  `${failureTitle(failure)}: ${knownWords(failure) ?? ''}`;

function failureElement(kept: SavedFailure): string {
  const { failure } = kept;
  const text = toldFailure(kept).map(escapeXml).join('\n');
  const type = failure.failure?.kind ?? 'crash';
  return `    <failure type="${escapeXml(type)}" message="${escapeXml(failureTitle(failure))}">${text}</failure>`;
}
