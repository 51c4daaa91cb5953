import { showText } from '../../src/base/escape.js';
import { formatCount, formatDuration, pluralize } from '../../src/base/format.js';
import type { CampaignRecord, SavedFailure } from '../../src/search/campaign/record.js';
import {
  campaignVerdict,
  failuresByFrequency,
  type FailureTally,
  type Tally,
} from '../../src/search/campaign/tally.js';
import { evidenceRows, faultWords, gapSentences } from '../model/campaign-evidence.js';
import {
  besideHint,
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
} from '../model/campaign.js';
import { alignColumns, indent, type Palette, terminalOf, type TerminalOptions, wrap } from './text.js';

const MAX_SHOWN = 12;

/**
 * Renders the results of a campaign for the terminal: the answer, the failures with the commands that reproduce them,
 * then the numbers.
 * @param folder path of the campaign's folder, shortened for people
 */
export function renderCampaign(record: CampaignRecord, folder: string, options: TerminalOptions): string {
  const { palette, width } = terminalOf(options);
  const { tally, saved: kept } = record;
  const failures = failuresByFrequency(tally);
  const leftOut = leftOutWords(record);
  const sections = [
    answerLines(record, palette, width),
    leftOut === undefined ? [] : [palette.yellow(`  ${leftOut}`)],
    ...failures
      .slice(0, MAX_SHOWN)
      .map((failure) => failureLines(failure, keptOf(failure, kept), folder, palette, width)),
    failures.length > MAX_SHOWN
      ? [palette.dim(`… and ${pluralize(failures.length - MAX_SHOWN, 'more failure')}`)]
      : [],
    notSeenWords(record).flatMap((text) => wrap(showText(text, 500), width)),
    cellLines(tally, palette, width),
    probeLines(tally, palette, width),
  ];
  return sections
    .filter((lines) => lines.length > 0)
    .map((lines) => lines.join('\n'))
    .join('\n\n');
}

function answerLines(record: CampaignRecord, palette: Palette, width: number): string[] {
  const { tally } = record;
  const { seeds, operations, simulatedMs, canaries } = tally;
  const valid = campaignVerdict(record);
  const badge =
    valid === true && Object.keys(tally.failures).length > 0
      ? palette.bgYellow(palette.black(palette.bold(' KNOWN ')))
      : valid === true
        ? palette.bgGreen(palette.black(palette.bold(' PASS ')))
        : valid === false
          ? palette.bgRed(palette.black(palette.bold(' FAIL ')))
          : palette.bgYellow(palette.black(palette.bold(' UNKNOWN ')));
  const figures = [
    pluralize(seeds, 'seed'),
    pluralize(operations, 'operation'),
    `${formatDuration(simulatedMs * 1e6)} ${runPlace(record.campaign)}`,
    canaries.planted > 0 &&
      `${canaries.reported} of ${pluralize(canaries.planted, 'canary', 'canaries')} reported`,
  ].filter((part) => part !== false);
  const lines = [
    `${badge}  ${palette.bold(campaignAnswer(record))}`,
    palette.dim(`  ${figures.join(' · ')}`),
  ];
  const least = evidenceRows(tally)
    .filter(({ impliedBy }) => impliedBy === undefined)
    .slice(0, 4)
    .map(({ name, least: { observed: met } }) => `${name} ${formatCount(met)}`);
  if (valid === true && seeds >= 3) lines.push(...indent(wrap(`${ruleOfThree(seeds)}.`, width - 4), '  '));
  for (const sentence of gapSentences(tally.cells).slice(0, MAX_SHOWN))
    lines.push(...indent(wrap(sentence, width - 4), '  '));
  const faults = faultWords(tally);
  const told = [
    valid === true && (besideHint(record) ?? false),
    least.length > 0 && `Least evidence: ${least.join(' · ')}.`,
    faults !== '' && `Faults: ${faults}.`,
  ].filter((sentence) => sentence !== false);
  lines.push(...told.flatMap((text) => indent(wrap(text, width - 4).map(palette.dim), '  ')));
  return lines;
}

function failureLines(
  failure: FailureTally,
  kept: SavedFailure | undefined,
  folder: string,
  palette: Palette,
  width: number,
): string[] {
  const { cell, seeds, first, smallest } = failure;
  const lines = [
    (failure.known ? palette.yellow : palette.red)(
      palette.bold(`✗ ${showText(failureTitle(failure), width - 2)}`),
    ),
    `  ${showText(cell, 60)} · ${pluralize(seeds, 'seed')}, first number ${formatCount(first)} · smallest ${showText(smallest.seed, 60)}, ${pluralize(smallest.operations, 'operation')}`,
  ];
  const known = knownWords(failure);
  if (known !== undefined) lines.push(palette.yellow(`  ${showText(known, 300)}`));
  if (failure.failure) lines.push(palette.dim(`  shape: ${showText(failure.failure.shape, width - 9)}`));
  if (kept?.command) lines.push(`  ${palette.cyan(kept.command)}`);
  if (kept?.report !== undefined) lines.push(`  report: ${folder}/${kept.report}`);
  const search = kept && searchWords(kept);
  if (search) lines.push(...indent(wrap(search, width - 4), '  '));
  if (kept?.counterexample) {
    const { size, report, command, explanation } = kept.counterexample;
    lines.push(
      `  shrunk to ${palette.bold(sizeWords(size))}${palette.dim(shrinkingWords(kept.counterexample))}`,
      ...(explanation === undefined ? [] : indent(wrap(showText(explanation, 1000), width - 6), '    ')),
      `  ${palette.cyan(command)}`,
      `  report: ${folder}/${report}`,
    );
  }
  return lines;
}

function cellLines({ cells }: Tally, palette: Palette, width: number): string[] {
  const entries = Object.entries(cells);
  if (entries.length < 2) return [];
  const rows = entries.map(([name, { valid, unknown, invalid }]) => [
    invalid > 0 ? palette.red('✗') : unknown > 0 ? palette.yellow('?') : palette.green('✓'),
    showText(name, 60),
    `${formatCount(valid)} kept`,
    invalid > 0 ? palette.red(`${formatCount(invalid)} failed`) : '0 failed',
    `${formatCount(unknown)} unknown`,
  ]);
  return [palette.bold('Cells'), ...alignColumns(rows, { indent: '  ', width })];
}

function probeLines({ probes }: Tally, palette: Palette, width: number): string[] {
  const entries = Object.entries(probes);
  if (entries.length === 0) return [];
  const rows = entries.map(([name, count]) => [
    count > 0 ? palette.green('✓') : palette.yellow('!'),
    showText(name, 70),
    count > 0 ? `${formatCount(count)}×` : palette.yellow('never seen'),
  ]);
  return [palette.bold('Probes'), ...alignColumns(rows, { indent: '  ', width })];
}
