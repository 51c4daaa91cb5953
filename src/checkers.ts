// The entry point `splitbrain/checkers`: checks histories without running anything.

export type { Anomaly, AnomalyKind, Reason, Relation } from './api/anomaly.js';
export { ContradictionError } from './api/checker.js';
export type {
  Checker,
  CheckResult,
  CheckSettings,
  Deadline,
  Guarantee,
  UnknownReason,
} from './api/checker.js';
export { RECOVERY_MS } from './api/fault.js';
export type { Quorum, Staleness } from './api/staleness.js';
export type { Cause, Claim, GuaranteeResult, Lattice, Verdict } from './api/verdict.js';
export { AmbiguousHistoryError, type HistoryOptions } from './check/pipeline/ambiguities.js';
export { latticeOf, weakerThan, withImplied } from './check/pipeline/hierarchy.js';
export { check, type CheckOptions } from './check/pipeline/pipeline.js';
export {
  checkerOf,
  checkers,
  guaranteeGroups,
  guarantees,
  guaranteesNamed,
} from './check/pipeline/registry.js';
export { measureStaleness, type StalenessOptions } from './check/staleness/measure.js';
export { type Legs, missProbability, simulateVisibility } from './check/staleness/pbs.js';
export { isolationCheckers, perKeyLinearizability, sessionCheckers } from './check/transaction/checkers.js';
export { HistoryError, type HistoryEvent, type Value } from './history/event.js';
export type { FaultWindow, History, Operation } from './history/operation.js';
export { type EventInput, pair } from './history/pair.js';
