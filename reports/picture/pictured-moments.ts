import type { Anomaly } from '../../src/api/checker.js';
import { Explainer } from '../../src/api/explainer.js';
import type { Operation } from '../../src/history/operation.js';
import { anomalyGroups } from '../run/anomaly-groups.js';
import type { RunRecord } from '../run/record.js';
import { type ReplicaStep, replicaSteps, truthByKey } from './replica-steps.js';

/** Maximum number of anomalies of each kind that get a picture. */
export const PICTURED = 5;

/** The operations and times in the pictures of a report. They tell which messages to record when the plan runs again. */
export interface PicturedMoments {
  /** The operations, each once. */
  readonly operations: readonly Operation[];
  /** Times at which replicas received writes. */
  readonly arrivals: readonly ReplicaStep[];
}

/** Returns the operations and times in the pictures of a report. */
export function picturedMoments(run: RunRecord): PicturedMoments {
  const groups = anomalyGroups(run.verdict);
  return momentsOf(
    groups.flatMap(({ anomalies }) => anomalies.slice(0, PICTURED)),
    run,
  );
}

/** Returns the operations and times in the pictures of these anomalies. */
export function momentsOf(
  anomalies: readonly Anomaly[],
  { history, groundTruth }: Pick<RunRecord, 'history' | 'groundTruth'>,
): PicturedMoments {
  const byKey = truthByKey(groundTruth);
  const told = anomalies.map((anomaly) => new Explainer(anomaly, history).operations);
  return {
    operations: [...new Map(told.flat().map((one) => [one.index, one])).values()],
    arrivals: told.flatMap((some) => replicaSteps(some, byKey)),
  };
}
