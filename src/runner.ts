export type { HistoryEvent, Value } from './history/event.js';
export { type EventInput, pair } from './history/pair.js';
export { HistoryError } from './history/event.js';
export { readEvents, readHistory } from './history/formats/jsonl.js';
export {
  ImportError,
  importEvents,
  importHistory,
  type ImportOptions,
  parseEvents,
} from './history/formats/import.js';
export { type FormatName, formats } from './history/formats/import.js';
export type { Mapping } from './history/formats/mapping.js';
export { formatEdnEvent } from './history/formats/edn.js';
export { objectHistory, UnsupportedOperationError } from './check/object/object-history.js';
export type { Anomaly } from './api/anomaly.js';
export type { CheckResult, Deadline, Guarantee } from './api/checker.js';
export { guarantees } from './check/pipeline/registry.js';
export { AmbiguousHistoryError } from './check/pipeline/ambiguities.js';
export type { HistoryOptions } from './check/pipeline/ambiguities.js';
export { check, type CheckOptions } from './check/pipeline/pipeline.js';
export type { Cause } from './api/verdict.js';
export type { Claim, GuaranteeResult, Verdict } from './api/verdict.js';
export type { Plan } from './api/plan.js';
export { drawPlan } from './run/draw-plan.js';
export { SettingsError } from './run/settings.js';
export { defaultSettings, type RunSettings } from './run/settings.js';
export { simulate, type SimulatedRun } from './run/controller/simulate.js';
export { deadlineIn } from './run/deadline.js';
export { checkRun } from './run/check-run.js';
export { type Catalog, catalogOf, type Source } from './run/catalog.js';
export { loadCatalog, ModuleError } from './run/catalog.js';
