import type { Anomaly } from '../../src/api/anomaly.js';
import type { Guarantee } from '../../src/api/checker.js';
import { Explainer } from '../../src/api/explainer.js';
import type { GuaranteeResult, Verdict } from '../../src/api/verdict.js';
import { groupBy } from '../../src/base/collections.js';
import { showName, showText } from '../../src/base/escape.js';
import { formatCount, pluralize } from '../../src/base/format.js';
import { describeFaultFailure } from '../../src/check/pipeline/evidence.js';
import { isObservable, resultsToReport, unclaimedViolations } from '../../src/check/pipeline/hierarchy.js';
import { nodeFailures } from '../../src/check/pipeline/verdict.js';
import { formatHistoryDuration } from '../../src/history/operation.js';
import type { RunRecord } from '../../src/run/record.js';
import {
  activityWords,
  behindPlanWords,
  factsWords,
  figureWords,
  mostlyUnserved,
} from '../model/activity.js';
import { type AnomalyGroup, anomalyGroups, explainAnomaly } from '../model/anomalies.js';
import { describeFault, meanwhile } from '../model/faults.js';
import {
  chancesWords,
  coverageWords,
  inSentence,
  isolationSentence,
  suspendedSentence,
  titleOf,
} from '../model/guarantees.js';
import { takenBackAmong, takenBackIn } from '../model/logs.js';
import { similarExperiment } from '../model/similar-experiment.js';
import { headline, verdictLabel } from '../model/verdict.js';
import { diagramOf, operationsTable } from './anomaly.js';
import { stalenessLines } from './staleness.js';
import {
  alignColumns,
  colorSentence,
  indent,
  type Palette,
  type Terminal,
  terminalOf,
  type TerminalOptions,
  widthOf,
  wrap,
} from './text.js';

/** A run on its way to the terminal. */
export interface Page extends Terminal {
  readonly run: RunRecord;
}

/** Returns what all sections of a run's output need. */
export function pageOf(run: RunRecord, options: TerminalOptions): Page {
  return { run, ...terminalOf(options) };
}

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
  return verdict.valid === false ? Math.min(MAX_FAILURES, nodeFailures(history).length) : 0;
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
    const seen = names.filter(isObservable);
    return seen.length > 0 ? `${label}: ${seen.map((name) => titleOf(name)).join(', ')}.` : '';
  };
  const broken = verdict.valid === false ? named('Weakest that fail', weakestBroken) : '';
  const failed = verdict.faults.flatMap((fault) => describeFaultFailure(fault) ?? []);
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
    .map(({ facts }) => facts?.['possiblyLost'])
    .find((count) => typeof count === 'number');
  if (!excused) return '';
  return `${pluralize(excused, 'missing item')} not counted as lost: dequeues with unknown outcomes may have removed ${excused === 1 ? 'it' : 'them'}.`;
}

/** Tells the most telling anomaly, and names some others. */
function anomalyLines({ run, palette, width }: Page): string[] {
  const [first, ...others] = anomalyGroups(run.verdict).filter(({ guarantees }) =>
    guarantees.some(isObservable),
  );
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

const SHOWN_REASONS = 8;
/** Maximum number of other nemesis actions that are listed. */
const SHOWN_ACTIONS = 6;

/** Renders the verdict on a run for the terminal: the answer first, then the evidence, and last the next steps. */
export function renderVerdict(run: RunRecord, options: TerminalOptions): string {
  const page = pageOf(run, options);
  return [
    answerLines(page, { names: Infinity, reasons: SHOWN_REASONS }),
    claimLines(page),
    suspendedLines(page),
    observedLines(page),
    figureLines(page),
    latticeLines(page),
    page.run.verdict.staleness ? stalenessLines(page.run.verdict.staleness, page.palette, page.width) : [],
    ...anomalyGroups(run.verdict).map((group) => groupLines(page, group)),
    faultLines(page),
    nextSteps(page),
  ]
    .filter((section) => section.length > 0)
    .map((section) => section.join('\n'))
    .join('\n\n');
}

/** Lists the numbers that checkers recorded about the whole history. */
function figureLines(page: Page): string[] {
  const rows = page.run.verdict.results.flatMap((result) => {
    const words = factsWords(result).map(({ name, value }) => `${name} ${value}`);
    return words.length > 0 ? [[titleOf(result.guarantee), words.join(' · ')]] : [];
  });
  rows.push(...figureWords(page.run).map(({ name, value }) => [capital(name), value]));
  if (rows.length === 0) return [];
  return [heading('Counted', page), ...alignColumns(rows, { indent: '  ', width: page.width })];
}

const capital = (text: string): string => text.charAt(0).toUpperCase() + text.slice(1);

/** Says which guarantees hold, in terms of those that imply each other. */
function latticeLines({ run: { verdict }, palette, width }: Page): string[] {
  const { strongestHeld = [], weakestBroken = [] } = verdict.lattice ?? {};
  const line = (label: string, names: readonly Guarantee[]): string[] =>
    names.length === 0
      ? []
      : indent(wrap(`${label}: ${names.map((name) => titleOf(name)).join(', ')}.`, width - 4), '  ');
  const isolation = isolationSentence(verdict);
  return [
    ...(isolation === undefined ? [] : indent(wrap(isolation, width - 4), '  ')),
    ...line('Strongest that hold', strongestHeld),
    ...line('Weakest that fail', weakestBroken).map((text) => palette.bold(text)),
  ];
}

function claimLines(page: Page): string[] {
  const { verdict } = page.run;
  const { asked } = verdict;
  const checked = resultsToReport(verdict).filter(({ claim }) => claim);
  const table = (title: string, rows: readonly GuaranteeResult[], kept: string, broken: string): string[] =>
    rows.length === 0 ? [] : [heading(title, page), ...resultTable(rows, page, statusIn(kept, broken))];
  if (asked) return table('Guarantees', checked, 'holds', 'violated');
  const [required, claimed] = [true, false].map((is) =>
    checked.filter(({ claim }) => (claim?.required ?? false) === is),
  ) as [GuaranteeResult[], GuaranteeResult[]];
  return [
    ...table('Required, though not promised', required, 'holds', 'violated'),
    ...(required.length > 0 && claimed.length > 0 ? [''] : []),
    ...table('Promised', claimed, 'kept', 'broken'),
  ];
}

function suspendedLines({ run: { verdict }, palette, width }: Page): string[] {
  return (verdict.suspended ?? []).flatMap((one) =>
    wrap(suspendedSentence(one), width).map((line) => palette.yellow(line)),
  );
}

function observedLines(page: Page): string[] {
  const others = resultsToReport(page.run.verdict).filter(({ claim }) => !claim);
  if (others.length === 0) return [];
  return [heading('Not promised, but looked for', page), ...resultTable(others, page, observedStatus)];
}

function resultTable(
  results: readonly GuaranteeResult[],
  { palette, width }: Page,
  status: (result: GuaranteeResult, palette: Palette) => readonly [mark: string, text: string],
): string[] {
  const rows = results.map((result) => {
    const [mark, text] = status(result, palette);
    return [mark, titleOf(result.guarantee), text, evidenceOf(result, palette)];
  });
  return alignColumns(rows, { indent: '  ', width });
}

/** Returns the result of a guarantee in the given words. */
function statusIn(kept: string, broken: string) {
  return ({ holds, anomalyCount }: GuaranteeResult, { green, red, yellow }: Palette) => {
    if (holds === true) return [green('✓'), green(kept)] as const;
    if (holds === 'unknown') return [yellow('?'), yellow('unknown')] as const;
    return [red('✗'), red(`${broken} ×${formatCount(anomalyCount)}`)] as const;
  };
}

function observedStatus({ holds, anomalyCount }: GuaranteeResult, { dim, yellow }: Palette) {
  if (holds === true) return [dim('✓'), dim('held')] as const;
  if (holds === 'unknown') return [dim('?'), dim('unknown')] as const;
  return [yellow('•'), yellow(`violated ×${formatCount(anomalyCount)}`)] as const;
}

function evidenceOf(result: GuaranteeResult, { dim }: Palette): string {
  const { holds, why, impliedBy } = result;
  if (impliedBy) return dim(`as ${titleOf(impliedBy)} ${holds === true ? 'holds' : 'is violated'}`);
  if (holds === 'unknown' && why !== undefined) return dim(showText(why, 200));
  return dim(chancesWords(result));
}

function groupLines(page: Page, { anomaly, count, claimed, guarantees }: AnomalyGroup): string[] {
  const { palette, run, width } = page;
  const { headline, sentence, order } = explainAnomaly(anomaly, run.history);
  const paint = claimed ? palette.red : palette.yellow;
  const tally = [
    run.verdict.asked ? 'violated' : claimed ? brokenAs(guarantees, run) : 'observed, allowed',
    count > 1 && `the smallest of ${formatCount(count)}`,
    guarantees.length > 1 && `against ${guarantees.map((name) => inSentence(titleOf(name))).join(', ')}`,
  ].filter((part) => part !== false);
  const title = `${claimed ? '✗' : '•'} ${headline}`;
  const paintedTitle = `${paint(title.charAt(0))} ${palette.bold(headline)}`;
  const words = tally.join('; ');
  const fits = widthOf(title) + 3 + widthOf(words) <= width;
  return [
    ...(fits
      ? [`${paintedTitle}${palette.dim(` — ${words}`)}`]
      : [paintedTitle, ...indent(wrap(words, width - 2).map(palette.dim), '  ')]),
    ...indent(colorSentence(sentence, width - 4, palette), '  '),
    ...(order ? indent(wrap(order.map(({ text }) => text).join(''), width - 4).map(palette.dim), '  ') : []),
    '',
    ...indent(tableOf(anomaly, page), '    '),
    ...diagramLines(anomaly, page),
    ...meanwhileLines(anomaly, page),
  ];
}

/** Says whether anomalies break a promise, or only a guarantee that the run requires. */
function brokenAs(guarantees: readonly Guarantee[], { verdict }: RunRecord): string {
  const isPromise = verdict.results.some(
    ({ guarantee, claim }) => claim && !claim.required && guarantees.includes(guarantee),
  );
  return isPromise ? 'promise broken' : 'required, and violated';
}

function meanwhileLines(anomaly: Anomaly, { run, palette, width }: Page): string[] {
  const { operations, times } = new Explainer(anomaly, run.history);
  const takenBack = takenBackAmong(operations, takenBackIn(run.logs ?? []), times.instant);
  return [meanwhile(operations, run.history), takenBack].flatMap((words) =>
    words === undefined ? [] : ['', ...indent(wrap(words, width - 4).map(palette.dim), '  ')],
  );
}

function tableOf(anomaly: Anomaly, { run, palette, width }: Page): string[] {
  return operationsTable(anomaly, run.history, palette, width - 4);
}

function diagramLines(anomaly: Anomaly, { run, palette, width }: Page): string[] {
  const diagram = diagramOf(anomaly, run.history, palette, width - 4);
  return diagram.length > 0 ? ['', ...indent(diagram, '    ')] : [];
}

function faultLines(page: Page): string[] {
  const { run, palette, width } = page;
  const { faults, operations } = run.verdict;
  const rows = faults.map(({ kind, injected, operations: met }) => {
    const example = run.history.faults.find((fault) => fault.kind === kind);
    return [
      showText(kind, 30),
      `${formatCount(injected)} injected`,
      `during ${pluralize(met, 'operation')}`,
      example ? palette.dim(`such as ${describeFault(kind, example.value)}`) : '',
    ];
  });
  const { ok, fail, info } = operations;
  const tally = [
    palette.green(`${formatCount(ok)} ok`),
    fail > 0 ? palette.red(`${formatCount(fail)} failed`) : '0 failed',
    info > 0 ? palette.yellow(`${formatCount(info)} of unknown outcome`) : '0 of unknown outcome',
  ];
  return [
    heading('Faults and operations', page),
    ...alignColumns(rows, { indent: '  ', width }),
    ...(faults.length === 0 ? [palette.dim('  no faults')] : []),
    ...otherActionLines(page),
    `  ${pluralize(ok + fail + info, 'operation')}: ${tally.join(', ')}`,
    ...(run.plan && run.verdict.evidence
      ? indent(wrap(activityWords(run.verdict.evidence).join(' · '), width - 4).map(palette.dim), '  ')
      : []),
  ];
}

function otherActionLines({ run, palette, width }: Page): string[] {
  const others = groupBy(run.history.otherActions ?? [], ({ name }) => name);
  if (others.size === 0) return [];
  const named = [...others].slice(0, SHOWN_ACTIONS).map(([name, { length }]) => {
    return length === 1 ? showText(name, 40) : `${showText(name, 40)} ×${formatCount(length)}`;
  });
  const more = others.size > SHOWN_ACTIONS ? ` and ${others.size - SHOWN_ACTIONS} more` : '';
  return indent(wrap(`Not counted as faults: ${named.join(', ')}${more}`, width - 2).map(palette.dim), '  ');
}

function heading(text: string, { palette }: Page): string {
  return palette.bold(text);
}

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

const badgeWord = ({ valid }: Verdict): string => ` ${verdictLabel(valid)} `;

/** Returns the coloured word for a verdict. Green is only for runs in which no guarantee at all was violated. */
function badge(verdict: Verdict, { bgGreen, bgRed, bgYellow, black, bold }: Palette): string {
  const word = black(bold(badgeWord(verdict)));
  if (verdict.valid === false) return bgRed(word);
  return verdict.valid === true && unclaimedViolations(verdict).length === 0 ? bgGreen(word) : bgYellow(word);
}

/**
 * Returns how a reader can go on: the command that reproduces a run, its report, and a small simulation that shows the same kind of
 * anomaly.
 * @param details command that shows more, where not everything is printed
 */
export function nextSteps({ run, palette }: Page, details?: string): string[] {
  const [worst] = anomalyGroups(run.verdict);
  const steps = {
    Reproduce: run.replay,
    Report: run.runPath === undefined ? undefined : `${showText(run.runPath, 1000)}/index.html`,
    Example: worst && similarExperiment(run, worst.anomaly.kind),
    Details: details,
  };
  const rows = Object.entries(steps).flatMap(([name, step]) =>
    step === undefined ? [] : [[palette.dim(name), palette.cyan(showText(step, 2000))]],
  );
  return rows.length > 0 ? alignColumns(rows, { indent: '', width: Infinity }) : [];
}
