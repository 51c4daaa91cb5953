import type { Anomaly } from '../../../src/api/anomaly.js';
import type { Experiment } from '../../../src/api/experiment.js';
import type { ExperimentRun, SimulationRecord } from '../../../src/search/experiment/run-experiment.js';
import { eventsOfAnomalies, sceneOf } from '../../diagram/scene.js';
import { mainAnomaly } from '../../model/experiment.js';
import { readAsset } from '../base/document.js';
import { drawAnomaly } from '../diagram/space-time.js';

/** Maximum number of operations in the diagram of a run without an anomaly. */
const MAX_OPERATIONS = 14;

/**
 * Draws an experiment's scripted run as an SVG file that follows the reader's color scheme. It shows the operations of the
 * anomaly or, if there is none, all client operations. Returns undefined if there are too many.
 */
export async function experimentDiagram(
  experiment: Experiment,
  run: ExperimentRun,
  recorded: SimulationRecord,
): Promise<string | undefined> {
  const { history } = run;
  const found = mainAnomaly(experiment, run);
  // Inspections that are not final are polls for convergence.
  const operations = history.operations
    .filter(({ final, f }) => !final && f !== 'inspect')
    .map(({ index }) => index);
  if (!found && operations.length > MAX_OPERATIONS) return undefined;
  const anomaly: Anomaly = found ?? {
    kind: 'none',
    guarantee: 'integrity',
    operations,
    relations: [],
    facts: {},
  };
  const { groundTruth, logs } = recorded;
  const messages = await recorded.trace(eventsOfAnomalies([anomaly], { history, groundTruth }));
  const diagram = drawAnomaly(anomaly, history, {
    ...sceneOf({ groundTruth, logs, messages }),
    report: null,
  });
  const svg = diagram?.svg.text.replace('<svg', '<svg xmlns="http://www.w3.org/2000/svg"');
  return svg && `${svg.replace('>', () => `><style>${diagramStyle()}</style>`)}\n`;
}

/** Extracts the rules that a diagram needs from the report's style sheet. */
function diagramStyle(): string {
  const style = readAsset('app.css');
  const [light = '', dark = ''] = style.match(/:root\{[^}]*--background[^}]*\}/g) ?? [];
  const rules = [...style.matchAll(/([^{}]+)\{[^{}]*\}/g)]
    .filter(([, selector = '']) => /(^|,)\.(diagram\b|fault-)/.test(selector))
    .map(([rule]) => rule);
  return `${light}@media(prefers-color-scheme:dark){${dark}}svg{background:var(--surface)}${rules.join('')}`
    .replaceAll('&', '&amp;')
    .replaceAll('>', '&gt;');
}
