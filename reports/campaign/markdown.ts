import { codeBlock, escapeMarkdown } from '../../src/base/escape.js';
import { formatCount, formatDuration, pluralize } from '../../src/base/format.js';
import { campaignVerdict, type Tally } from '../../src/search/campaign/tally.js';
import { evidenceRows, faultWords, gapSentences } from './evidence-rows.js';
import { knownWords, notSeenWords } from './known-failure-words.js';
import type { CampaignRecord, KeptFailure } from './record.js';
import {
  campaignAnswer,
  failuresByFrequency,
  failureTitle,
  keptOf,
  leftOutWords,
  ruleOfThree,
  runPlace,
  searchWords,
  shrinkingWords,
  sizeWords,
} from './words.js';

const MAX_SHOWN = 20;

/** Renders a campaign as Markdown, for the summary of a CI job. */
export function renderMarkdown(record: CampaignRecord): string {
  const { campaign, tally, kept, wallMs } = record;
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
            ({ name, all, least: { met, needed }, impliedBy }) =>
              `| ${escapeMarkdown(impliedBy === undefined ? name : `${name} (follows from ${impliedBy})`)} | ${formatCount(all)} | ${formatCount(met)} | ${formatCount(needed)} |`,
          ),
        ]),
  ];
}

function failureLines(kept: KeptFailure): string[] {
  const { failure, command, shrunk } = kept;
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
