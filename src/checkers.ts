export { type EventInput, pair } from './history/pair.js';
export { HistoryError } from './history/event.js';
export type { HistoryEvent, Value } from './history/event.js';
export type { FaultWindow, History, Operation } from './history/operation.js';
export type { Anomaly, AnomalyKind, Reason, Relation } from './api/anomaly.js';
export type { Checker, CheckResult, CheckSettings, Deadline, Guarantee } from './api/checker.js';
export type { Cause } from './api/verdict.js';
export { ContradictionError } from './api/checker.js';
export { AmbiguousHistoryError } from './check/pipeline/ambiguities.js';
export type { HistoryOptions } from './check/pipeline/ambiguities.js';
export { check, type CheckOptions } from './check/pipeline/pipeline.js';
export { latticeOf, weakerThan } from './check/pipeline/hierarchy.js';
export { type Lattice } from './api/verdict.js';
export {
  checkerOf,
  checkers,
  guaranteeGroups,
  guarantees,
  guaranteesNamed,
} from './check/pipeline/registry.js';
export { measureStaleness, type StalenessOptions } from './check/staleness/measure-staleness.js';
export { type Staleness } from './api/staleness.js';
export { type Legs, missProbability, simulateVisibility } from './check/staleness/prediction.js';
export { type Quorum } from './api/staleness.js';
export type { Claim, GuaranteeResult, Verdict } from './api/verdict.js';
export { withImplied } from './check/pipeline/hierarchy.js';
export { RECOVERY_MS } from './api/fault.js';
export { isolationCheckers, perKeyLinearizability, sessionCheckers } from './check/transaction/checkers.js';
