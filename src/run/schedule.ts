import type { Body } from '../api/message.js';
import type { HistoryEvent } from '../history/event.js';

/** Kinds of steps in a schedule. */
export type StepKind = 'begin' | 'deliver' | 'timer' | 'client-timer' | 'crash' | 'restart' | 'pause';

/** A step of a schedule, with all that it is about. */
export interface ScheduledStep {
  readonly kind: StepKind;
  /** Name of the node or client to which it happens. */
  readonly at: string;
  /** Time that passes before the step or in it, in milliseconds; absent if none does. */
  readonly passedMs?: number;
  /** Sender and body of the message, if one arrives. */
  readonly from?: string;
  readonly body?: Body;
  /** Name of the node that crashes before its disk has synced what the step gave it. */
  readonly crashed?: string;
  /** Events that clients saw, with the times that they have in the history of the schedule. */
  readonly events: readonly HistoryEvent[];
}

/** A schedule that breaks a promise, as a run's folder has it. */
export interface KeptSchedule {
  /** Maximum number of crashes in the schedules among which it was found. */
  readonly crashes: number;
  readonly steps: readonly ScheduledStep[];
}
