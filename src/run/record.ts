// What reporters receive about a run. `src/search/campaign/record.ts` adds campaigns.

import type { ClusterKind } from '../api/cluster.js';
import type { Plan } from '../api/plan.js';
import type { Verdict } from '../api/verdict.js';
import type { TracedMessage } from '../cluster/simulation/message-trace.js';
import type { Value } from '../history/event.js';
import type { GroundTruthEvent } from '../history/ground-truth.js';
import type { History, Operation } from '../history/operation.js';
import type { Explanation } from './explanation.js';
import type { ScheduledStep } from './schedule.js';

/** The log of one node. */
export interface NodeLog {
  readonly node: string;
  readonly text: string;
}

/** A checked run, as reporters receive it. */
export interface RunRecord {
  /** A title such as `leaderless · session`. */
  readonly title: string;
  /** Paragraphs to show below the verdict. */
  readonly notes?: readonly string[];
  readonly history: History;
  readonly verdict: Verdict;
  /** Absent for an imported history. */
  readonly plan?: Plan;
  /** The names of the target options that differ from their defaults. */
  readonly nonDefaultOptions?: readonly string[];
  /** The command that reproduces the run. */
  readonly replay?: string;
  /** The ID of the experiment, if the run executed its script. */
  readonly experiment?: string;
  readonly clusterKind?: ClusterKind;
  /** The steps of the run, if it is a counterexample found by model checking. */
  readonly schedule?: readonly ScheduledStep[];
  /** The run's directory. */
  readonly runPath?: string;
  /** The SHA-256 hash of `history.jsonl`. */
  readonly historyHash?: string;
  /** The names of the target's probes (`Host.probe`). The logs show which ones were reached. */
  readonly probes?: readonly string[];
  /** Where and when the run took place: versions, platform and time. */
  readonly environment?: { readonly [name: string]: Value | undefined };
  /** The writes that replicas received, in order (simulation only). Added by `withDetails`. */
  readonly groundTruth?: readonly GroundTruthEvent[];
  /** The messages around the selected moments. Added by `withDetails`. */
  readonly messages?: readonly TracedMessage[];
  /** The result of `splitbrain explain`, if it was run. Added by `withDetails`. */
  readonly explanation?: Explanation;
  /** Added by `withDetails`. */
  readonly logs?: readonly NodeLog[];
}

/** The parts of a run for which messages and log lines are needed. */
export interface TracedMoments {
  readonly operations: readonly Operation[];
  /** Times, in nanoseconds, at which a node received a write. */
  readonly arrivals: readonly { readonly node: string; readonly at: number }[];
}

/** The directory of the run or campaign that is being reported. */
export interface ReportContext {
  readonly directory: string;
  /** Writes a file in the directory, atomically. */
  readonly write: (name: string, text: string) => void;
}

/** The context of `Reporter.onRun`. */
export interface RunReportContext extends ReportContext {
  /**
   * Returns the run with its logs, ground truth and explanation. If `select` chooses moments, their messages are added
   * too, which repeats a simulation.
   */
  readonly withDetails: (select?: (run: RunRecord) => TracedMoments) => Promise<RunRecord>;
}

/** The part of a `Reporter` that applies to single runs. */
export interface RunReporter {
  /** The name that `--reporter` selects. */
  readonly name: string;
  /** A one-line description. */
  readonly summary?: string;
  /** Called for each saved run, after its verdict has been stored. */
  readonly onRun?: (run: RunRecord, context: RunReportContext) => void | Promise<void>;
}
