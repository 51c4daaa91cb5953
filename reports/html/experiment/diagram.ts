import type { Anomaly } from '../../../src/api/anomaly.js';
import type { Experiment } from '../../../src/api/experiment.js';
import type { ExperimentRun, SimulationRecord } from '../../../src/search/experiment/run-experiment.js';
import { momentsOf, truthByKey } from '../../diagram/scene.js';
import { mostTellingAnomaly } from '../../model/experiment.js';
import { metricsIn } from '../../model/logs.js';
import { readBuilt } from '../base/document.js';
import { drawAnomaly } from '../diagram/space-time.js';

/** Maximum number of operations in a readable picture. */
const MAX_OPERATIONS = 14;

/**
 * Draws the picture of an experiment's script, as in its report: the operations that prove the anomaly or, where there is
 * none, all operations of clients. The result is an SVG file that follows the reader's colour scheme; undefined where
 * there are too many operations.
 */
export async function experimentDiagram(
  experiment: Experiment,
  run: ExperimentRun,
  recorded: SimulationRecord,
): Promise<string | undefined> {
  const { history } = run;
  const told = mostTellingAnomaly(experiment, run);
  // Polls for convergence are inspections that are not final.
  const all = history.operations.filter(({ final, f }) => !final && f !== 'inspect');
  if (!told && (all.length === 0 || all.length > MAX_OPERATIONS)) return undefined;
  const anomaly: Anomaly = told ?? {
    kind: 'stale-read',
    guarantee: 'regular-register',
    operations: all.map(({ index }) => index),
    relations: [],
    facts: {},
  };
  const groundTruth = truthByKey(recorded.groundTruth);
  const messages = await recorded.trace(momentsOf([anomaly], { history, groundTruth: recorded.groundTruth }));
  const diagram = drawAnomaly(anomaly, history, {
    groundTruth,
    metrics: metricsIn(recorded.logs),
    messages,
    report: null,
  });
  if (!diagram) return undefined;
  const lines = diagram.svg.text.replace(/\s*\n\s*/g, ' ');
  return `${lines.replace('<svg', '<svg xmlns="http://www.w3.org/2000/svg"').replace('>', `><style>${diagramStyle()}</style>`)}\n`;
}

/** Returns the rules of the report's style sheet that a picture needs. */
function diagramStyle(): string {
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
