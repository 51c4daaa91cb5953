import type { ClusterKind } from '../api/cluster.js';
import type { Plan } from '../api/plan.js';
import type { Verdict } from '../api/verdict.js';
import type { TracedMessage } from '../cluster/simulation/message-trace.js';
import type { Value } from '../history/event.js';
import type { GroundTruthEvent } from '../history/ground-truth.js';
import type { History } from '../history/operation.js';
import type { Explanation } from './explanation.js';
import type { ScheduledStep } from './schedule.js';

/** The log of a node. */
export interface NodeLog {
  readonly node: string;
  readonly text: string;
}

/** A judged run with everything that is known about it, from which every report is made. */
export interface RunRecord {
  /** Title of the run, such as `leaderless · session`. */
  readonly title: string;
  /** Paragraphs below the answer. */
  readonly notes?: readonly string[];
  readonly history: History;
  readonly verdict: Verdict;
  /** Absent for a history from elsewhere. */
  readonly plan?: Plan;
  /** Names of the plan's options that differ from the target's defaults. */
  readonly nonDefaultOptions?: readonly string[];
  /** Command that reproduces the run. */
  readonly replay?: string;
  readonly clusterKind?: ClusterKind;
  /** The steps of the run, if it is a schedule that a search through all of them has found. */
  readonly schedule?: readonly ScheduledStep[];
  /** Path of the run's folder. */
  readonly runPath?: string;
  /** SHA-256 hash of `history.jsonl`. */
  readonly historyHash?: string;
  /** Writes that the replicas received, in order; only for simulations. */
  readonly groundTruth?: readonly GroundTruthEvent[];
  /** Messages around the anomalies; only for simulations. */
  readonly messages?: readonly TracedMessage[];
  /** Names of the rare states that the target can mark (`Host.probe`). The logs say which ones it reached. */
  readonly probes?: readonly string[];
  /** Moments at which the failure became likely, if somebody asked for them; only for simulations. */
  readonly explanation?: Explanation;
  /** Logs of the nodes. */
  readonly logs?: readonly NodeLog[];
  /** Further facts about where and when it ran, by name: versions, platform, time. */
  readonly environment?: { readonly [name: string]: Value | undefined };
}
