import type { Anomaly } from '../../src/api/checker.js';
import type { Experiment } from '../../src/api/experiment.js';
import type { ExperimentRun } from '../../src/search/experiment/run-experiment.js';

/**
 * Returns the anomaly of a run that says most about its experiment: one that must never happen, if there is one,
 * otherwise the one that must be shown.
 */
export function mostTellingAnomaly(
  { shows }: Experiment,
  { verdict, broken }: ExperimentRun,
): Anomaly | undefined {
  const anomalies = verdict.results.flatMap((result) => result.anomalies);
  if (broken.length > 0) return anomalies.find(({ guarantee }) => broken.includes(guarantee));
  if (!shows) return undefined;
  if ('kinds' in shows) return anomalies.find(({ kind }) => shows.kinds.includes(kind));
  // The operations behind an observation say more than the anomalies that it was derived from.
  if (shows.shownBy) return undefined;
  return anomalies.find(({ guarantee }) => shows.guarantees?.includes(guarantee));
}
