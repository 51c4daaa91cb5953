import type { GuaranteeResult } from '../../src/api/verdict.js';
import { codeBlock, escapeMarkdown } from '../../src/base/escape.js';
import { formatCount, pluralize } from '../../src/base/format.js';
import { violatedBeside } from '../../src/check/pipeline/violated-beside.js';
import { formatHistoryDuration } from '../../src/history/operation.js';
import type { RunRecord } from './record.js';
import { behindPlanWords } from './words/activity.js';
import { besideWords } from './words/answer.js';
import { coverageWords } from './words/coverage.js';
import { titleOf } from './words/guarantee-words.js';
import { headline } from './words/headline.js';
import { mostlyUnserved } from './words/mostly-unserved.js';
import { proofWords } from './words/proof.js';

/** Renders a run as Markdown, for the summary of a CI job. */
export function renderRunMarkdown(run: RunRecord): string {
  const { title, verdict, history, plan, replay } = run;
  const { valid, results, faults, operations, reasons } = verdict;
  const isSpotless = valid === true && violatedBeside(verdict).length === 0;
  const sign = isSpotless ? '✅' : valid === true ? '⚠️' : valid === false ? '❌' : '❔';
  const told = [
    ...(mostlyUnserved(run)?.more ?? []),
    ...coverageWords(verdict),
    behindPlanWords(verdict.evidence),
    besideWords(verdict),
    ...(valid === 'unknown' ? reasons : []),
  ].filter((sentence) => sentence !== undefined);
  const struck = faults.map(({ kind, injected }) => `${kind} ${formatCount(injected)}×`).join(', ');
  const figures = [
    pluralize(operations.ok + operations.fail + operations.info, 'operation'),
    formatHistoryDuration(history),
    struck === '' ? 'no faults' : struck,
    ...(plan ? [`seed ${plan.seed}`] : []),
  ];
  const broken = results.filter(({ claim, holds }) => claim && holds === false);
  return [
    `## ${sign} ${escapeMarkdown(`${title}: ${headline(run)}`)}`,
    '',
    escapeMarkdown(figures.join(' · ')),
    ...(told.length > 0 ? ['', ...told.map((sentence) => `- ${escapeMarkdown(sentence)}`)] : []),
    ...broken.flatMap((result) => [
      '',
      `### ${titleOf(result.guarantee)}`,
      '',
      escapeMarkdown(proofWords(result, run)),
    ]),
    ...(replay === undefined ? [] : ['', codeBlock(replay)]),
    '',
    '| promise | | chances to fail |',
    '| --- | --- | ---: |',
    ...results.filter(({ claim }) => claim).map(row),
    '',
  ].join('\n');
}

function row({ guarantee, holds, evidence }: GuaranteeResult): string {
  const word = holds === 'unknown' ? 'unknown' : holds ? 'kept' : 'broken';
  return `| ${titleOf(guarantee)} | ${word} | ${formatCount(evidence.checked)} |`;
}
