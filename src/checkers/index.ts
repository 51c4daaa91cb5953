export { type GivenEvent, HistoryError, pair } from '../history/pair.js';
export type { HistoryEvent, Value } from '../history/event.js';
export type { FaultWindow, History, Operation } from '../history/operation.js';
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
} from './checker.js';
export type { Cause } from './cause.js';
export { ContradictionError } from './contradiction.js';
export { AmbiguousHistoryError } from './ambiguous-history.js';
export type { HistoryOptions } from './judge-history.js';
export { judge, type JudgingOptions } from './judge-with-own.js';
export { latticeOf, weakerThan, type Lattice } from './lattice.js';
export { checkerOf, checkers, guaranteeGroups, guarantees, guaranteesNamed } from './registry.js';
export { measureStaleness, type Staleness, type StalenessOptions } from './staleness/measure-staleness.js';
export { type Legs, missProbability, type Quorum, simulateVisibility } from './staleness/prediction.js';
export type { GuaranteePromise, Judgement, Verdict } from './verdict.js';
