import type { AnomalyDiagram } from '../../../reports/html/diagram/space-time.js';
import type { PlanSize } from '../../plan/edit-plan.js';
import type { Blob } from './campaign-folder.js';
import type { StopReason } from './shrink.js';
import type { FailureTally } from './tally.js';
import type { TrendEntry } from './trend.js';

/** All data for the reports of a campaign: its results, and what was found out about its failures. */
export interface CampaignRecord extends Omit<Blob, 'version' | 'commit'> {
  readonly saved: readonly SavedFailure[];
  /** Campaigns with the same matrix, ordered by time; this one is the last. Absent where there were none before. */
  readonly trend?: readonly TrendEntry[];
}

/** Further details of a failure whose run was kept. */
export interface SavedFailure {
  readonly failure: FailureTally;
  /** Path of the smallest seed's report, relative to the campaign's folder. */
  readonly report?: string;
  /** Command that repeats the run. */
  readonly command: string;
  /** For a failure on a real cluster: how many of the repeated runs failed in the same way there. */
  readonly reruns?: { readonly failed: number; readonly of: number };
  /**
   * For a failure on a real cluster: number of neighbours that were simulated, and whether one failed in the same way.
   */
  readonly search?: { readonly schedules: number; readonly found: boolean };
  readonly counterexample?: Counterexample;
}

/** The smallest plan that shrinking found for a failure. */
export interface Counterexample {
  readonly size: PlanSize;
  /** Reason why the search ended while there were simpler plans left to try. */
  readonly stoppedBy?: StopReason;
  /** For a plan that was shrunk on a real cluster: how many of its runs failed there. */
  readonly failureRate?: { readonly failed: number; readonly of: number };
  /** Path of its report, relative to the campaign's folder. */
  readonly report: string;
  readonly command: string;
  /** The steps of the plan, where it is short enough to list them. */
  readonly steps?: readonly string[];
  /** Explanation of the failure in a sentence. */
  readonly explanation?: string;
  /** Picture of the failure along time. */
  readonly diagram?: AnomalyDiagram;
}
