import type { Body } from '../api/message.js';
import type { HistoryEvent } from '../history/event.js';

/** The kinds of steps in a schedule of the model checker. */
export type StepKind = 'begin' | 'deliver' | 'timer' | 'client-timer' | 'crash' | 'restart' | 'pause';

/** A step of a schedule, in a form that can be stored and displayed. */
export interface ScheduledStep {
  readonly kind: StepKind;
  /** The node or client that takes the step. */
  readonly at: string;
  /** The time that passes before or during the step, in milliseconds, if any. */
  readonly passedMs?: number;
  /** The sender and body of the delivered message, if any. */
  readonly from?: string;
  readonly body?: Body;
  /** The node that crashes before the step's writes are fsynced, if any. */
  readonly crashed?: string;
  /** The history events that the step produced. */
  readonly events: readonly HistoryEvent[];
}

/** A counterexample schedule, as it is stored in a run directory. */
export interface SavedSchedule {
  /** The bound on crashes with which it was found. */
  readonly crashes: number;
  readonly steps: readonly ScheduledStep[];
}
