export { type GivenEvent, HistoryError, pair } from './history/pair.js';
export type { HistoryEvent, Value } from './history/event.js';
export type { FaultWindow, History, Operation } from './history/operation.js';
export type {
  Anomaly,
  AnomalyKind,
  Checker,
  CheckResult,
  CheckSettings,
  Deadline,
  Guarantee,
  Reason,
  Relation,
} from './api/checker.js';
export type { Cause } from './api/cause.js';
export { ContradictionError } from './check/core/contradiction.js';
export { AmbiguousHistoryError } from './check/pipeline/ambiguous-history.js';
export type { HistoryOptions } from './check/pipeline/judge-history.js';
export { check, type CheckOptions } from './check/pipeline/judge-with-own.js';
export { latticeOf, weakerThan, type Lattice } from './check/pipeline/lattice.js';
export {
  checkerOf,
  checkers,
  guaranteeGroups,
  guarantees,
  guaranteesNamed,
} from './check/pipeline/registry.js';
export {
  measureStaleness,
  type Staleness,
  type StalenessOptions,
} from './check/staleness/measure-staleness.js';
export { type Legs, missProbability, simulateVisibility } from './check/staleness/prediction.js';
export { type Quorum } from './api/target.js';
export type { Claim, GuaranteeResult, Verdict } from './api/verdict.js';
export { withImplied } from './check/pipeline/implied-promises.js';
export { RECOVERY_MS } from './check/system/liveness.js';
export { isolationCheckers, perKeyLinearizability, sessionCheckers } from './check/transaction/checkers.js';
