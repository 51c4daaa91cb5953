import type { Verdict } from '../../../src/api/verdict.js';
import { showName, showText } from '../../../src/base/escape.js';
import { pluralize } from '../../../src/base/format.js';
import { violatedBeside } from '../../../src/check/pipeline/violated-beside.js';
import { formatHistoryDuration } from '../../../src/history/operation.js';
import { indent, type Palette, wrap } from '../../terminal/text.js';
import { coverageWords } from '../words/coverage.js';
import { headline } from '../words/headline.js';
import { mostlyUnserved } from '../words/mostly-unserved.js';
import type { Page } from './page.js';

/** Limits of what is said at the top. */
export interface AnswerLimits {
  /** Maximum number of violated guarantees named. */
  readonly names: number;
  /** Maximum number of reasons listed. */
  readonly reasons: number;
}

/** Returns the answer, a line about what ran, and reasons. */
export function answerLines({ run, palette, width }: Page, limits: AnswerLimits): string[] {
  const { verdict, plan, clusterKind, history } = run;
  const about = [
    showText(run.title, 100),
    clusterKind && showText(clusterKind, 30),
    plan?.image !== undefined && showText(plan.image, 60),
    plan?.targetVersion !== undefined && `version ${showText(plan.targetVersion, 30)}`,
    plan && pluralize(plan.nodes.length, 'node'),
    plan && clusterKind === 'simulation' && `${showText(plan.network.latency, 30)} latency`,
    plan && `seed ${showName(plan.seed, 40)}`,
    formatHistoryDuration(history),
  ].filter((part) => part !== undefined && part !== false);
  const word = badgeWord(verdict);
  const [first = '', ...rest] = wrap(
    headline(run, { inFull: true, most: limits.names }),
    width - word.length - 2,
  );
  const lines = [
    `${badge(verdict, palette)}  ${palette.bold(first)}`,
    ...indent(rest.map(palette.bold), ' '.repeat(word.length + 2)),
  ];
  lines.push(palette.dim(`  ${about.join(' · ')}`));
  const { dataType } = verdict;
  if (dataType) lines.push(palette.dim(`  Taken for ${dataType.title}; --as chooses something else.`));
  for (const sentence of [...coverageWords(verdict), ...(mostlyUnserved(run)?.more ?? [])])
    lines.push(...indent(wrap(sentence, width - 4), '  '));
  for (const reason of verdict.reasons.slice(0, limits.reasons)) {
    lines.push(...indent(wrap(showText(reason, 400), width - 4), '  '));
  }
  const more = verdict.reasons.length - limits.reasons;
  if (more > 0 && limits.reasons > 0) lines.push(palette.dim(`  … and ${pluralize(more, 'more reason')}`));
  for (const note of run.notes ?? [])
    lines.push(...indent(wrap(showText(note, 400), width - 4), '  ').map(palette.yellow));
  return lines;
}

const badgeWord = ({ valid }: Verdict): string => ` ${String(valid).toUpperCase()} `;

/** Returns the coloured word for a verdict. Green is only for runs in which no guarantee at all was violated. */
function badge(verdict: Verdict, { bgGreen, bgRed, bgYellow, black, bold }: Palette): string {
  const word = black(bold(badgeWord(verdict)));
  if (verdict.valid === false) return bgRed(word);
  return verdict.valid === true && violatedBeside(verdict).length === 0 ? bgGreen(word) : bgYellow(word);
}
