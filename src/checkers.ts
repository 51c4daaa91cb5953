// The entry point `splitbrain/checkers`: checks histories without running anything.

// Histories
export { HistoryError, type HistoryEvent, type Value } from './history/event.js';
export type { FaultWindow, History, Operation } from './history/operation.js';
export { type EventInput, pair } from './history/pair.js';

// Checking
export type { Anomaly, AnomalyKind, Reason, Relation } from './api/anomaly.js';
export { type CheckResult, ContradictionError, type Deadline, type UnknownReason } from './api/checker.js';
export type { Cause, GuaranteeResult, Verdict } from './api/verdict.js';
export { AmbiguousHistoryError, type HistoryOptions } from './check/pipeline/ambiguities.js';
export { check, type CheckOptions } from './check/pipeline/pipeline.js';

// Staleness
export type { Quorum, Staleness } from './api/staleness.js';
export { measureStaleness, type StalenessOptions } from './check/staleness/measure.js';
export { type Legs, missProbability, simulateVisibility } from './check/staleness/pbs.js';

// Guarantees and claims
export type { Checker, CheckSettings, Guarantee } from './api/checker.js';
export { RECOVERY_MS } from './api/fault.js';
export type { Claim, Lattice } from './api/verdict.js';
export { latticeOf, weakerThan, withImplied } from './check/pipeline/hierarchy.js';
export {
  checkerOf,
  checkers,
  guaranteeGroups,
  guarantees,
  guaranteesNamed,
} from './check/pipeline/registry.js';
