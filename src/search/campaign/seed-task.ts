import type { Guarantee } from '../../api/checker.js';
import type { Plan } from '../../api/plan.js';
import type { RunSettings } from '../../run/settings.js';
import type { EvidenceByName } from './evidence.js';
import type { Failure } from './failure.js';

/** A seed of a campaign and how to run it. */
export interface SeedTask {
  /** Position in the campaign, from 0, counted over all shards. */
  readonly number: number;
  /** Name of its cell in the matrix. */
  readonly cell: string;
  readonly settings: RunSettings;
  /** Plan to simulate; default: the one that the settings generate. */
  readonly plan?: Plan;
  /** Present when the run has a planted bug, to check that the campaign would find one. */
  readonly canary?: true;
  /** Present when the seed is to be run twice and compared, whatever its outcome. */
  readonly twice?: true;
  /** Time limit for checking each seed's history, in milliseconds; absent for no limit. */
  readonly checkTimeoutMs?: number;
}

/** The result of a seed: all that a campaign keeps of its run. */
export interface SeedReport {
  readonly number: number;
  readonly cell: string;
  readonly seed: string;
  /** Also `false` when the run crashed, hung, or differed when repeated. */
  readonly valid: boolean | 'unknown';
  readonly canary?: true;
  /** Ways in which promises were broken, one for each kind and shape of anomaly. */
  readonly failures: readonly Failure[];
  /** Guarantees that were violated but not promised; absent where only promises were judged. */
  readonly beside?: readonly Guarantee[];
  /** The crash in a sentence: the run threw, took too long, ran out of memory, or differed when repeated. */
  readonly crash?: string;
  /** Present if the target's code cannot be simulated: the message of the error, which ends the campaign. */
  readonly replicaError?: string;
  /** Further crashes in the same run, so that a known crash does not hide them. */
  readonly otherCrashes?: readonly string[];
  /** The reason why the seed is unknown, if it is. */
  readonly whyUnknown?: string;
  /** The simulation's rolling hash over everything that happened; absent after a crash. */
  readonly hash?: string;
  /** Evidence for the promised guarantees and for faults, which the campaign adds up. */
  readonly evidence: EvidenceByName;
  /** Number of client operations. */
  readonly operations: number;
  /** Length of the run in simulated time. `wallMs` is the real time that it took. */
  readonly simulatedMs: number;
  readonly wallMs: number;
  /** Number of times that each kind of fault struck. */
  readonly faults: Readonly<Record<string, number>>;
  /** Number of times that each probe fired. */
  readonly probes: Readonly<Record<string, number>>;
}
