export type { ConfigFile } from './cli/config-file.js';
export * from './define.js';
export type { HistoryEvent, Value } from './history/event.js';
export { type GivenEvent, HistoryError, pair } from './history/pair.js';
export { readEvents, readHistory } from './history/jsonl.js';
export {
  ImportError,
  importEvents,
  importHistory,
  type ImportOptions,
  parseEvents,
} from './history/import/import-history.js';
export { type FormatName, formats } from './history/import/format.js';
export type { Mapping } from './history/import/mapping.js';
export { formatEdnEvent } from './history/export/jepsen-edn.js';
export { objectHistory, UnfitOperationError } from './checkers/objects/object-history.js';
export type { Anomaly, CheckResult, Deadline, Guarantee } from './checkers/checker.js';
export { guarantees } from './checkers/registry.js';
export { AmbiguousHistoryError } from './checkers/ambiguous-history.js';
export type { HistoryOptions } from './checkers/judge-history.js';
export { judge, type JudgingOptions } from './checkers/judge-with-own.js';
export type { Cause } from './checkers/cause.js';
export type { GuaranteePromise, Judgement, Verdict } from './checkers/verdict.js';
export type { Plan } from './plan/plan.js';
export { drawPlan } from './run/draw-plan.js';
export { SettingsError } from './run/settings-error.js';
export { defaultSettings, type RunSettings } from './run/settings.js';
export { simulate, type SimulatedRun } from './controller/simulate.js';
export { deadlineIn } from './run/deadline-in.js';
export { judgeRun } from './run/judge-run.js';
export { builtIn, type Catalogue, catalogueOf, type Source } from './run/catalogue.js';
export { loadCatalogue, ModuleError } from './run/load-catalogue.js';
