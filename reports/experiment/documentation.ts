import type { Experiment } from '../../src/api/experiment.js';
import { shellQuote } from '../../src/base/escape.js';
import type { ExperimentRun } from '../../src/search/experiment/run-experiment.js';
import { experimentLines, scriptLines } from './terminal.js';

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
