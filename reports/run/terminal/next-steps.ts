import { showText } from '../../../src/base/escape.js';
import { alignColumns } from '../../terminal/text.js';
import { anomalyGroups } from '../anomaly-groups.js';
import { similarExperiment } from '../similar-experiment.js';
import type { Page } from './page.js';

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
