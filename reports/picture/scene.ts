import type { TracedMessage } from '../../src/cluster/simulation/message-trace.js';
import type { History } from '../../src/history/operation.js';
import type { NodeLog, RunRecord } from '../run/record.js';
import { type TakenBack, takenBackIn } from '../logs/taken-back.js';
import { type ReplicaMetric, metricsIn } from '../logs/replica-metrics.js';
import { type TruthByKey, truthByKey } from './replica-steps.js';

/** Data about a run that all of its anomalies are explained and drawn with. */
export interface Scene {
  readonly history: History;
  readonly groundTruth: TruthByKey;
  readonly logs: readonly NodeLog[];
  readonly metrics: readonly ReplicaMetric[];
  readonly messages: readonly TracedMessage[];
  readonly takenBack: readonly TakenBack[];
  /** True where guarantees were asked for instead of promised. */
  readonly asked: boolean;
}

/** Prepares this data once for all anomalies of a run. */
export function sceneOf({ verdict, history, groundTruth, logs = [], messages = [] }: RunRecord): Scene {
  return {
    history,
    logs,
    messages,
    metrics: metricsIn(logs),
    takenBack: takenBackIn(logs),
    groundTruth: truthByKey(groundTruth),
    asked: verdict.asked ?? false,
  };
}
