import type { ClusterKind } from '../../src/api/cluster.js';
import type { Experiment, ExperimentGroup, Never, Shows } from '../../src/api/experiment.js';
import { shellQuote } from '../../src/base/escape.js';
import { formatCount, pluralize } from '../../src/base/format.js';
import { enumerate, plainText } from '../../src/base/sentence.js';
import type { CampaignOutcome, ExperimentRun } from '../../src/search/experiment/run-experiment.js';
import { experimentStory, neverWords, showsWords } from '../model/experiment.js';
import {
  alignColumns,
  colorSentence,
  indent,
  type Palette,
  terminalOf,
  type TerminalOptions,
  wrap,
} from './text.js';

/** Lists all experiments by group: the name, the design, and below it what it must show. */
export function experimentList(groups: readonly ExperimentGroup[], options: TerminalOptions): string {
  const { palette, width } = terminalOf(options);
  const blocks = groups.map(({ about, experiments }) => {
    const rows = experiments.flatMap(({ id, design, shows }) => [
      [palette.bold(id), design],
      ['', outcomeOf(shows, palette)],
    ]);
    return [
      ...wrap(about, width).map(palette.underline),
      ...alignColumns(rows, { indent: '  ', width }),
    ].join('\n');
  });
  return `${blocks.join('\n\n')}\n\nRun one, with all its variants: npx splitbrain experiment SL1`;
}

/** Says what a design must show: an anomaly, another observation, or that it is sound. */
function outcomeOf(shows: Shows | undefined, palette: Palette): string {
  if (!shows) return palette.green('→ sound');
  const paint = 'what' in shows ? palette.cyan : palette.yellow;
  return paint(`→ ${showsWords(shows)}`);
}

/** Describes an experiment before it runs. */
export function experimentLines(
  { id, design, description: explanation, options, bugs = [] }: Experiment,
  terminal: TerminalOptions,
): string {
  const { palette, width } = terminalOf(terminal);
  const given = [
    ...Object.entries(options).map(([name, value]) => `-o ${name}=${JSON.stringify(value)}`),
    ...bugs.map((bug) => `--bug ${bug}`),
  ].join(' ');
  return [
    palette.bold(`${id}  ${design}`),
    ...indent(wrap(explanation, width - 4), '  '),
    ...(given === '' ? [] : [palette.dim(`  ${given}`)]),
  ].join('\n');
}

/** Says where an experiment runs, when that is not in simulation with its own number of nodes. */
export function stageLine(cluster: ClusterKind, nodes: number, options: TerminalOptions): string {
  const where = {
    simulation: 'In simulation',
    processes: 'On local processes',
    docker: 'In Docker',
    existing: 'On an existing cluster',
  }[cluster];
  return terminalOf(options).palette.dim(`  ${where}, ${pluralize(nodes, 'node')}`);
}

/** Says that a try did not show the anomaly, as happens on a real cluster whose times are not exact. */
export function retryLine(
  { tries, of, slowness, report }: { tries: number; of: number; slowness: number; report: string },
  options: TerminalOptions,
): string {
  const { palette } = terminalOf(options);
  return [
    `  ${palette.yellow('!')} Try ${tries} of ${of}, with all times ×${slowness}, did not show the anomaly. Trying again, slower.`,
    palette.dim(`    ${report}`),
  ].join('\n');
}

/** Describes the result of the directed schedule. */
export function scriptLines(
  experiment: Experiment,
  run: ExperimentRun,
  { cluster, report }: { readonly cluster: ClusterKind; readonly report: string },
  options: TerminalOptions,
): string {
  const { shows, never } = experiment;
  const { shown, broken, unproven } = run;
  const { palette, width } = terminalOf(options);
  const marked = (mark: string, text: string): string[] => {
    const [first = '', ...more] = wrap(text, width - 4);
    return [`  ${mark} ${first}`, ...indent(more, '    ')];
  };
  const good = (text: string): string[] => marked(palette.green('✓'), text);
  const bad = (text: string): string[] => marked(palette.red('✗'), text);
  const lines: string[] = [];
  if (shows) {
    const what = showsWords(shows);
    const when = cluster === 'simulation' ? 'At once' : 'Shown';
    lines.push(...(shown ? good(`${when}: ${what}`) : bad(`Not shown by the directed schedule: ${what}`)));
  }
  if (broken.length > 0) lines.push(...bad(`Broken, but must never be: ${titles(broken)}`));
  const kept = never.filter((one) => !unproven.includes(one));
  if (broken.length === 0 && kept.length > 0) lines.push(...good(`Kept: ${titles(kept)}`));
  if (unproven.length > 0)
    lines.push(...bad(`Without evidence, because nothing could break it: ${titles(unproven)}`));
  for (const sentence of experimentStory(experiment, run)) {
    lines.push(...indent(colorSentence(sentence, width - 6, palette), '    '));
  }
  lines.push(palette.dim(`    ${report}`));
  return lines.join('\n');
}

/** Describes the results of the random plans. */
export function campaignSentence(
  { shows, never }: Experiment,
  { seeds, shown, first, broken, unproven }: CampaignOutcome,
  options: TerminalOptions,
): string {
  const { palette, width } = terminalOf(options);
  const marked = (mark: string, text: string): string => {
    const [line = '', ...more] = wrap(text, width - 4);
    return [`  ${mark} ${line}`, ...indent(more, '    ')].join('\n');
  };
  const plans = pluralize(seeds, 'random plan');
  if (broken) {
    return marked(
      palette.red('✗'),
      `Random plan ${formatCount(seeds)} (seed ${broken.plan.seed}) broke what must never be broken: ${titles(broken.broken)}`,
    );
  }
  const found = !shows
    ? ''
    : first === undefined
      ? `none of ${plans} showed it`
      : `${formatCount(shown)} of ${plans} showed it, the first was number ${formatCount(first)}`;
  const proven = never.filter((one) => !unproven.includes(one));
  const kept = proven.length === 0 ? '' : `none of ${plans} broke ${titles(proven)}`;
  const untried = unproven.length === 0 ? '' : `none of ${plans} could have broken ${titles(unproven)}`;
  const text = [found, kept, untried].filter((part) => part !== '').join('; ');
  const isThin = (shows && first === undefined) || untried !== '';
  const mark = isThin ? palette.yellow('!') : palette.green('✓');
  return marked(mark, `${text.charAt(0).toUpperCase()}${text.slice(1)}`);
}

/** Names guarantees, and then rules, which are whole sentences. */
function titles(nevers: readonly Never[]): string {
  const isName = (one: Never): boolean => typeof one === 'string';
  const inOrder = [...nevers.filter(isName), ...nevers.filter((never) => !isName(never))];
  return plainText(enumerate(inOrder.map(neverWords)));
}

const plain = { color: false, width: 100 } as const;

/**
 * Returns the text about an experiment in the documentation's chapter on replication: the command, its output, and the
 * picture.
 * @param hasPicture whether there is one in `pictures/`
 */
export function experimentBlock(experiment: Experiment, run: ExperimentRun, hasDiagram: boolean): string {
  const { id, design, target, workload } = experiment;
  const report = `store/${target}/${workload}/<time>-script_${id}/index.html`;
  return [
    '```console',
    `$ npx splitbrain experiment ${shellQuote(id)} --exact --seeds 0`,
    '',
    experimentLines(experiment, plain),
    '',
    scriptLines(experiment, run, { cluster: 'simulation', report }, plain),
    '```',
    ...(hasDiagram ? ['', `![${id}: ${design}](pictures/${diagramFile(id)})`] : []),
  ].join('\n');
}

/** Returns the file name of an experiment's picture. */
export function diagramFile(id: string): string {
  return `${id.replaceAll("'", '-prime')}.svg`;
}

/** Matches the text about an experiment, between the marks `<!-- SL1 -->` and `<!-- /SL1 -->`. */
const marked = /<!-- ([\w'-]+) -->\n([\s\S]*?)<!-- \/\1 -->/g;

/** Returns the names of the experiments on a page, each with its current text. */
export function blocksIn(page: string): readonly (readonly [id: string, text: string])[] {
  return [...page.matchAll(marked)].map(([, id = '', text = '']) => [id, text.trim()]);
}

/** Returns the page with new texts between the marks. */
export function withBlocks(page: string, textOf: (id: string) => string): string {
  return page.replace(marked, (_, id: string) => `<!-- ${id} -->\n\n${textOf(id)}\n\n<!-- /${id} -->`);
}
