import type { Guarantee } from '../../../src/api/checker.js';
import { showText } from '../../../src/base/escape.js';
import { formatCount, pluralize } from '../../../src/base/format.js';
import { describeFailedFault } from '../../../src/check/pipeline/describe-failed-fault.js';
import { ownFailures } from '../../../src/check/pipeline/own-failures.js';
import { isSeen } from '../../../src/check/pipeline/violated-beside.js';
import type { TerminalOptions } from '../../terminal/options.js';
import { diagramOf } from '../../terminal/picture.js';
import { colorSentence, indent, wrap } from '../../terminal/text.js';
import { anomalyGroups } from '../anomaly-groups.js';
import type { RunRecord } from '../record.js';
import { behindPlanWords } from '../words/activity.js';
import { explainAnomaly } from '../words/explain-anomaly.js';
import { figureWords } from '../words/figures.js';
import { titleOf } from '../words/guarantee-words.js';
import { isolationSentence } from '../words/isolation.js';
import { answerLines } from './answer-lines.js';
import { nextSteps } from './next-steps.js';
import { type Page, pageOf } from './page.js';

/** Maximum number of crashes and breaches of the protocol that are told. */
const MAX_FAILURES = 3;

/** Maximum number of anomalies named beside the first one. */
const MAX_OTHERS = 3;

/**
 * Summarises the verdict on a run for the terminal, on about ten lines: the answer, what was done, the most telling anomaly
 * with its picture, and how to go on.
 * @param details command that shows everything
 */
export function summarizeVerdict(run: RunRecord, options: TerminalOptions, details: string): string {
  const page = pageOf(run, options);
  return [
    [...answerLines(page, { names: 3, reasons: reasonsToSay(run) }), ...workLines(page)],
    anomalyLines(page),
    nextSteps(page, details),
  ]
    .filter((section) => section.length > 0)
    .map((section) => section.join('\n'))
    .join('\n\n');
}

/** Returns how many reasons are said: those that no anomaly tells. */
function reasonsToSay({ verdict, history }: RunRecord): number {
  if (verdict.valid === 'unknown') return 2;
  return verdict.valid === false ? Math.min(MAX_FAILURES, ownFailures(history).length) : 0;
}

/** Returns how many operations met how many faults, and which guarantees tell most about the run. */
function workLines({ run, palette, width }: Page): string[] {
  const { verdict } = run;
  const { ok, fail, info } = verdict.operations;
  const faults = verdict.faults.map(
    ({ kind, injected }) => `${showText(kind, 30)} ×${formatCount(injected)}`,
  );
  const work = `${pluralize(ok + fail + info, 'operation')}, ${formatCount(ok)} of them ok; ${faults.length > 0 ? `faults: ${faults.join(', ')}` : 'no faults'}.`;
  const { strongestHeld = [], weakestBroken = [] } = verdict.lattice ?? {};
  const named = (label: string, names: readonly Guarantee[]): string => {
    const seen = names.filter(isSeen);
    return seen.length > 0 ? `${label}: ${seen.map((name) => titleOf(name)).join(', ')}.` : '';
  };
  const broken = verdict.valid === false ? named('Weakest that fail', weakestBroken) : '';
  const failed = verdict.faults.flatMap((fault) => describeFailedFault(fault) ?? []);
  const figures = figureWords(run).map(({ name, value }) => `${name} ${value}`);
  const isolation = isolationSentence(verdict);
  const levels =
    isolation === undefined ? [broken, named('Strongest that hold', strongestHeld)] : [isolation];
  return [
    [work, behindPlanWords(verdict.evidence) ?? ''].join(' ').trimEnd(),
    ...failed,
    ...figures,
    ...levels,
    excusedWords(verdict),
  ]
    .filter((words) => words !== '')
    .flatMap((words) => indent(wrap(words, width - 4).map(palette.dim), '  '));
}

/** Says how many missing items of queues were not counted as lost, because a pass does not vouch for them. */
function excusedWords({ results }: RunRecord['verdict']): string {
  const excused = results
    .map(({ facts }) => facts?.['perhapsLost'])
    .find((count) => typeof count === 'number');
  if (!excused) return '';
  return `${pluralize(excused, 'missing item')} not counted as lost: dequeues with unknown outcomes may have removed ${excused === 1 ? 'it' : 'them'}.`;
}

/** Tells the most telling anomaly, and names some others. */
function anomalyLines({ run, palette, width }: Page): string[] {
  const [first, ...others] = anomalyGroups(run.verdict).filter(({ guarantees }) => guarantees.some(isSeen));
  if (!first) return [];
  const titleLine = ({ anomaly, count, claimed }: typeof first): string => {
    const { headline } = explainAnomaly(anomaly, run.history);
    const mark = claimed ? palette.red('✗') : palette.yellow('•');
    return `${mark} ${palette.bold(headline)}${count > 1 ? palette.dim(` — the smallest of ${formatCount(count)}`) : ''}`;
  };
  const { sentence } = explainAnomaly(first.anomaly, run.history);
  const diagram = diagramOf(first.anomaly, run.history, palette, width - 4);
  const more = others.length - MAX_OTHERS;
  return [
    titleLine(first),
    ...indent(colorSentence(sentence, width - 4, palette), '  '),
    ...(diagram.length > 0 ? ['', ...indent(diagram, '    ')] : []),
    ...(others.length > 0 ? [''] : []),
    ...others.slice(0, MAX_OTHERS).map(titleLine),
    ...(more > 0 ? [palette.dim(`… and ${pluralize(more, 'other kind')} of anomaly`)] : []),
  ];
}
