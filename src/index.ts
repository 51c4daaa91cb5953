// Functions that define systems, workloads, faults and guarantees. They are bundled with replicas, so nothing here may import code that runs these.
export { default as fc } from 'fast-check';
export { z } from 'zod';
export { defineTarget, type TargetDefinition } from './api/target.js';
export { defaultClient } from './api/client.js';
export type { SendRequest, Client, Completion, ClientSession } from './api/client.js';
export type { PlantedBug, ConvergenceBound, Target } from './api/target.js';
export { defineWorkload, type WorkloadDefinition } from './api/workload.js';
export type { Workload, WorkloadContext } from './api/workload.js';
export type { Checker, CheckSettings } from './api/checker.js';
export type { Findings, FoundAnomaly } from './api/checker.js';
export { type CheckerDefinition, defineChecker, type ParameterValues } from './api/checker.js';
export type { AnomalyFacts } from './api/anomaly.js';
export { say, strong } from './base/sentence.js';
export type { FaultWindow, History, Operation } from './history/operation.js';
export type { RequestResult, AdminPort } from './api/cluster.js';
export {
  type CallOptions,
  type ClientFunctions,
  type ClientContext,
  type OpenClient,
  Refused,
} from './api/client-functions.js';
export {
  type Command,
  existing,
  type ExistingDefinition,
  type ExistingNode,
  type FaultCommands,
} from './api/existing.js';
export {
  type Failover,
  type MemberCommands,
  type NodeAddress,
  server,
  type ServerDefinition,
  type ServerContext,
} from './api/server.js';
export { defineConfig } from './define-config.js';
export { defineFault, type FaultDefinition } from './api/fault.js';
export type { Fault, Heal, PendingHeal, MayBreak } from './api/fault.js';
export type { OperationDraft, StepDraft } from './api/workload.js';
export type { PlannedOperation } from './api/plan.js';
export type { AppliedWrite, Clock, Disk, Host, Replica, StartReplica, Timer } from './api/host.js';
export { type Body, type ErrorBody, ErrorCode } from './api/message.js';
export type { Metrics } from './api/host.js';
export { withGlobalsOf } from './api/host.js';
export type { ConfigFile } from './cli/project.js';
export { type Value, MALFORMED_RESPONSE } from './history/event.js';
export { findNamed } from './base/collections.js';
export { type Claim } from './api/verdict.js';
export { whereCheckable } from './api/target.js';
export { type Guarantee } from './api/checker.js';
export { type OperationFunction } from './api/client-functions.js';
export { type TargetDefaults, type ReplicatedTarget, type Preset } from './api/target.js';
export { isError } from './api/message.js';
export { formatJson } from './history/json.js';
export { maelstromNodes, maelstromOptions } from './cluster/maelstrom/definition.js';
export { type UnsupportedCapabilities } from './api/cluster.js';
export { type ClusterKind } from './api/cluster.js';
export { completionOf } from './api/client.js';
export { type FinalRound } from './api/plan.js';
export { defineReporter, type CampaignRecord, type Reporter } from './search/campaign/record.js';
export type { ReportContext, RunRecord, RunReportContext } from './run/record.js';
