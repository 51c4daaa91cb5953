import type { GuaranteeResult } from '../src/api/verdict.js';
import { codeBlock, escapeMarkdown } from '../src/base/escape.js';
import { formatCount, formatDuration, pluralize } from '../src/base/format.js';
import { unclaimedViolations } from '../src/check/pipeline/hierarchy.js';
import { formatHistoryDuration } from '../src/history/operation.js';
import type { RunRecord } from '../src/run/record.js';
import type { CampaignRecord, SavedFailure } from '../src/search/campaign/record.js';
import { campaignVerdict, failuresByFrequency, type Tally } from '../src/search/campaign/tally.js';
import { behindPlanWords, mostlyUnserved } from './model/activity.js';
import { proofWords } from './model/anomalies.js';
import { evidenceRows, faultWords, gapSentences } from './model/campaign-evidence.js';
import {
  campaignAnswer,
  failureTitle,
  keptOf,
  knownWords,
  leftOutWords,
  notSeenWords,
  ruleOfThree,
  runPlace,
  searchWords,
  shrinkingWords,
  sizeWords,
} from './model/campaign.js';
import { coverageWords, titleOf } from './model/guarantees.js';
import { besideWords, headline } from './model/verdict.js';

/** Renders a run as Markdown, for the summary of a CI job. */
export function renderRunMarkdown(run: RunRecord): string {
  const { title, verdict, history, plan, replay } = run;
  const { valid, results, faults, operations, reasons } = verdict;
  const isSpotless = valid === true && unclaimedViolations(verdict).length === 0;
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

const MAX_SHOWN = 20;

/** Renders a campaign as Markdown, for the summary of a CI job. */
export function renderMarkdown(record: CampaignRecord): string {
  const { campaign, tally, saved: kept, wallMs } = record;
  const valid = campaignVerdict(record);
  const failures = failuresByFrequency(tally);
  const sign = valid === false ? '❌' : valid === 'unknown' ? '❔' : failures.length > 0 ? '⚠️' : '✅';
  const leftOut = leftOutWords(record);
  const rate = wallMs > 0 ? `${(tally.seeds / (wallMs / 1000)).toFixed(1)} seeds per second` : undefined;
  const figures = [
    pluralize(tally.seeds, 'seed'),
    pluralize(tally.operations, 'operation'),
    `${formatDuration(tally.simulatedMs * 1e6)} ${runPlace(campaign)}`,
    rate,
  ].filter((part) => part !== undefined);
  return [
    `## ${sign} ${escapeMarkdown(campaignAnswer(record))}`,
    '',
    `${figures.join(' · ')}; seeds ${code(`${campaign.seed}-…`)}`,
    ...(leftOut === undefined ? [] : ['', leftOut]),
    ...(valid === true && tally.seeds >= 3 ? ['', `${ruleOfThree(tally.seeds)}.`] : []),
    ...trendLines(record),
    ...failures.slice(0, MAX_SHOWN).flatMap((failure) => {
      const known = keptOf(failure, kept) ?? { failure, command: '' };
      return ['', `### ${escapeMarkdown(failureTitle(failure))}`, '', ...failureLines(known)];
    }),
    ...(failures.length > MAX_SHOWN
      ? ['', `… and ${pluralize(failures.length - MAX_SHOWN, 'more failure')}`]
      : []),
    ...notSeenWords(record).flatMap((text) => ['', escapeMarkdown(text)]),
    '',
    '| cell | kept | failed | unknown |',
    '| --- | ---: | ---: | ---: |',
    ...Object.entries(tally.cells).map(
      ([name, { valid: held, invalid, unknown }]) =>
        `| ${escapeMarkdown(name)} | ${formatCount(held)} | ${formatCount(invalid)} | ${formatCount(unknown)} |`,
    ),
    ...evidenceLines(tally),
    '',
  ].join('\n');
}

/** Lists failures that are new since the campaign before, and those that are gone. */
function trendLines({ trend }: CampaignRecord): string[] {
  const last = trend?.at(-1);
  if (!last?.appeared || !last.vanished) return [];
  const list = (names: readonly string[]): string =>
    names.length === 0 ? 'nothing' : names.slice(0, MAX_SHOWN).map(escapeMarkdown).join('; ');
  return ['', `Since the campaign before: new ${list(last.appeared)}; gone ${list(last.vanished)}.`];
}

/** Lists the evidence behind the verdict. */
function evidenceLines(tally: Tally): string[] {
  const faults = faultWords(tally);
  const rows = evidenceRows(tally);
  return [
    ...gapSentences(tally.cells).flatMap((sentence) => ['', escapeMarkdown(sentence)]),
    ...(faults === '' ? [] : ['', `Faults: ${escapeMarkdown(faults)}.`]),
    ...(rows.length === 0
      ? []
      : [
          '',
          '| promise | chances to fail | fewest in a cell | needed in each |',
          '| --- | ---: | ---: | ---: |',
          ...rows.map(
            ({ name, all, least: { observed: met, required: needed }, impliedBy }) =>
              `| ${escapeMarkdown(impliedBy === undefined ? name : `${name} (follows from ${impliedBy})`)} | ${formatCount(all)} | ${formatCount(met)} | ${formatCount(needed)} |`,
          ),
        ]),
  ];
}

function failureLines(kept: SavedFailure): string[] {
  const { failure, command, counterexample: shrunk } = kept;
  const search = searchWords(kept);
  const { cell, seeds, smallest } = failure;
  const known = knownWords(failure);
  return [
    `${escapeMarkdown(cell)}: ${pluralize(seeds, 'seed')}, the smallest ${code(smallest.seed)}.`,
    ...(known === undefined ? [] : ['', escapeMarkdown(known)]),
    ...(search === undefined ? [] : ['', search]),
    ...(shrunk
      ? [
          '',
          `Shrunk to ${sizeWords(shrunk.size)}${shrinkingWords(shrunk)}.${shrunk.explanation ? ` ${escapeMarkdown(shrunk.explanation)}` : ''}`,
        ]
      : []),
    ...(command === ''
      ? []
      : ['', codeBlock([shrunk?.command, command].filter((one) => one !== undefined).join('\n'))]),
  ];
}

const code = (text: string): string => `<code>${escapeMarkdown(text)}</code>`;
