import type { Experiment } from '../../src/experiment/experiment.js';
import type { SimulationRecord } from '../../src/experiment/record-simulation.js';
import type { ExperimentRun } from '../../src/experiment/run-experiment.js';
import type { Anomaly } from '../../src/checkers/checker.js';
import { readBuilt } from '../html/assets.js';
import { drawAnomaly } from '../picture/anomaly-picture.js';
import { momentsOf } from '../picture/pictured-moments.js';
import { truthByKey } from '../picture/replica-steps.js';
import { mostTellingAnomaly } from './most-telling-anomaly.js';
import { metricsIn } from '../logs/replica-metrics.js';

/** Maximum number of operations in a readable picture. */
const MOST_OPERATIONS = 14;

/**
 * Draws the picture of an experiment's script, as in its report: the operations that prove the anomaly or, where there is
 * none, all operations of clients. The result is an SVG file that follows the reader's colour scheme; undefined where
 * there are too many operations.
 */
export async function experimentPicture(
  experiment: Experiment,
  run: ExperimentRun,
  recorded: SimulationRecord,
): Promise<string | undefined> {
  const { history } = run;
  const told = mostTellingAnomaly(experiment, run);
  // Polls for convergence are inspections that are not final.
  const all = history.operations.filter(({ final, f }) => !final && f !== 'inspect');
  if (!told && (all.length === 0 || all.length > MOST_OPERATIONS)) return undefined;
  const anomaly: Anomaly = told ?? {
    kind: 'stale-read',
    guarantee: 'regular-register',
    operations: all.map(({ index }) => index),
    relations: [],
    facts: {},
  };
  const truth = truthByKey(recorded.truth);
  const messages = await recorded.trace(momentsOf([anomaly], { history, truth: recorded.truth }));
  const picture = drawAnomaly(anomaly, history, {
    truth,
    metrics: metricsIn(recorded.logs),
    messages,
    report: null,
  });
  if (!picture) return undefined;
  const lines = picture.svg.text.replace(/\s*\n\s*/g, ' ');
  return `${lines.replace('<svg', '<svg xmlns="http://www.w3.org/2000/svg"').replace('>', `><style>${pictureStyle()}</style>`)}\n`;
}

/** Returns the rules of the report's style sheet that a picture needs. */
function pictureStyle(): string {
  const style = readBuilt('app.css');
  const variables = style.match(/:root\{[^}]*--background[^}]*\}/g) ?? [];
  const [light = '', dark = ''] = variables;
  const rules = [...style.matchAll(/([^{}]+)\{[^{}]*\}/g)]
    .filter(([, selector = '']) => /(^|,)\.(figure[ .{,]|figure$|band|fault)/.test(selector))
    .map(([rule]) => rule);
  return `${light}@media(prefers-color-scheme:dark){${dark}}svg{background:var(--surface)}${rules.join('')}`
    .replaceAll('&', '&amp;')
    .replaceAll('>', '&gt;');
}
