import type { GuaranteeResult } from '../../src/api/verdict.js';
import { escapeXml } from '../../src/base/escape.js';
import { pluralize } from '../../src/base/format.js';
import type { RunRecord } from './record.js';
import { activityWords } from './words/activity.js';
import { answer } from './words/answer.js';
import { titleOf } from './words/guarantee-words.js';
import { headline } from './words/headline.js';
import { proofWords } from './words/proof.js';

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
