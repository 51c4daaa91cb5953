import type { Arbitrary } from 'fast-check';
import type { ZodType } from 'zod';
import type { StepDraft } from '../plan/generate-plan.js';
import type { Guarantee } from './checker.js';
import type { FinalRound } from './plan.js';

/** The information with which a workload draws a client's operations. */
export interface WorkloadContext<Options> {
  /** Number of this client, from 0. */
  readonly client: number;
  readonly nodeCount: number;
  readonly keys: readonly string[];
  readonly options: Options;
}

/** The behaviour of clients, and the guarantees that it tests. */
export interface Workload<Options extends object = { readonly keys: number }> {
  readonly name: string;
  /** Description in one line, for `splitbrain list workloads`. */
  readonly summary: string;
  /** Schema of its knobs, with defaults and descriptions: number of keys, share of reads and so on. */
  readonly options: ZodType<Options>;
  /** Names of all operations that its histories may contain (`Operation.f`). A target must support each of them. */
  readonly operations: readonly string[];
  /**
   * Name of the model of its objects (`splitbrain list models`), by which linearizability is judged. Absent for registers
   * whose written values are unique, and for objects that only checkers of their own know.
   */
  readonly model?: string;
  /** Returns the names of the keys, where they are made from plain ones; absent where the plain names are used. */
  keyNames?(plain: readonly string[]): readonly string[];
  /** Name of the only target that supports it, where others have operations with the same names and other meanings. */
  readonly servedBy?: string;
  /** Rounds of the final phase. By default each node is asked for its state, if it can tell it, and then for each key. */
  readonly final?: readonly FinalRound[];
  /** Default pause between healing and the final reads, in milliseconds. */
  readonly quiescenceMs?: number;
  /** Reason why its histories cannot be judged, as a sentence; absent where they can. */
  readonly notCheckable?: string;
  /** Number of consecutive clients that belong to one user; absent where clients have no users. */
  readonly devices?: number;
  /** Guarantees that this workload's histories can test. */
  readonly guarantees: readonly Guarantee[];
  /** Further guarantees that they can test, which are checked only if a user requires or claims them. */
  readonly onRequest?: readonly Guarantee[];
  /** Draws a client's next step: an operation, or several that belong together. */
  step(context: WorkloadContext<Options>): Arbitrary<StepDraft>;
}
