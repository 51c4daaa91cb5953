import type { Anomaly, Guarantee } from '../../src/api/checker.js';
import { Explainer } from '../../src/api/explainer.js';
import type { GuaranteeResult } from '../../src/api/verdict.js';
import { groupBy } from '../../src/base/collections.js';
import { showText } from '../../src/base/escape.js';
import { formatCount, pluralize } from '../../src/base/format.js';
import { worthTelling } from '../../src/check/pipeline/variants.js';
import { takenBackAmong, takenBackIn } from '../logs/taken-back.js';
import { operationsTable } from '../terminal/operations-table.js';
import type { TerminalOptions } from '../terminal/options.js';
import { diagramOf } from '../terminal/picture.js';
import { alignColumns, colorSentence, indent, type Palette, widthOf, wrap } from '../terminal/text.js';
import { type AnomalyGroup, anomalyGroups } from './anomaly-groups.js';
import type { RunRecord } from './record.js';
import { answerLines } from './terminal/answer-lines.js';
import { nextSteps } from './terminal/next-steps.js';
import { type Page, pageOf } from './terminal/page.js';
import { stalenessLines } from './terminal/staleness.js';
import { activityWords } from './words/activity.js';
import { chancesWords } from './words/chances.js';
import { describeFault } from './words/describe-fault.js';
import { explainAnomaly } from './words/explain-anomaly.js';
import { factsWords } from './words/facts.js';
import { meanwhile } from './words/faults-during.js';
import { figureWords } from './words/figures.js';
import { inSentence, titleOf } from './words/guarantee-words.js';
import { isolationSentence } from './words/isolation.js';
import { suspendedSentence } from './words/suspended.js';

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
    ...anomalyGroups(run.verdict).map((group) => anomalyLines(page, group)),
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
  const checked = worthTelling(verdict).filter(({ claim }) => claim);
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
  const others = worthTelling(page.run.verdict).filter(({ claim }) => !claim);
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

function evidenceOf({ holds, why, impliedBy, evidence }: GuaranteeResult, { dim }: Palette): string {
  if (impliedBy) return dim(`as ${titleOf(impliedBy)} ${holds === true ? 'holds' : 'is violated'}`);
  if (holds === 'unknown' && why !== undefined) return dim(showText(why, 200));
  return dim(chancesWords(evidence));
}

function anomalyLines(page: Page, { anomaly, count, claimed, guarantees }: AnomalyGroup): string[] {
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
