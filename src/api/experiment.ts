// The entry point `splitbrain/experiment`. An experiment states what a replication design must show under a fault,
// and what it must never show. A script, which is a hand-written schedule, demonstrates the anomaly directly; random
// plans must then find it too.

import type { Value } from '../history/event.js';
import type { History, Operation } from '../history/operation.js';
import type { AnomalyKind } from './anomaly.js';
import type { Guarantee } from './checker.js';
import type { UnsyncedOutcome } from './cluster.js';
import type { ClockPlan, NetworkPlan, Plan, PlannedFault, PlannedOperation, PlanSettings } from './plan.js';
import { regionsWith } from './regions.js';
import type { Verdict } from './verdict.js';

/** The results of a run other than its history. */
export interface Traces {
  /** The verdict on the guarantees that the experiment names. */
  readonly verdict: Verdict;
  /** The log lines of all nodes, in order for each node. */
  readonly logs: readonly { readonly node: string; readonly text: string }[];
}

/** A property of a run that is not the violation of a guarantee. */
export interface Observation {
  /** The observation as a clause, such as `writes wait while a follower is down`. */
  readonly what: string;
  readonly isSeen: (history: History, traces: Traces) => boolean;
  /** Returns the operations that demonstrate it, best first. Absent if it appears only in final states or logs. */
  readonly shownBy?: (history: History, traces: Traces) => readonly Operation[];
  /** The guarantees whose results it reads from the verdict. */
  readonly guarantees?: readonly Guarantee[];
}

/** An observation that no run may show. */
export interface Rule extends Observation {
  /** Counts the opportunities that a run had to show it. A run without any is no evidence for the rule. */
  readonly checked: (history: History, traces: Traces) => number;
}

/** Returns an observation that holds whenever `shownBy` finds operations. */
export function observationOf(
  what: string,
  shownBy: (history: History, traces: Traces) => readonly Operation[],
): Observation & Required<Pick<Observation, 'shownBy'>> {
  return { what, shownBy, isSeen: (history, traces) => shownBy(history, traces).length > 0 };
}

/** The anomaly or observation that a design must show. */
export type Shows =
  | {
      readonly guarantee: Guarantee;
      /** The kinds of anomaly that count. */
      readonly kinds: readonly AnomalyKind[];
    }
  | Observation;

/** A guarantee that a design must never violate, or an observation that it must never show. */
export type Never = Guarantee | Rule;

/** A replication design under faults, with its expected behavior. */
export interface Experiment {
  /** A unique name, such as `SL1`. */
  readonly id: string;
  /** The heading under which the experiment is listed. */
  readonly topic: string;
  /** A one-line summary of the design. */
  readonly design: string;
  /** What happens under the fault, in one or two sentences. */
  readonly description: string;
  readonly target: string;
  readonly workload: string;
  readonly nodes: number;
  /** The number of nodes per region, such as `{ eu: 2, us: 1 }`. */
  readonly regions?: Parameters<typeof regionsWith>[0];
  /** The target options that differ from the defaults. */
  readonly options: Plan['options'];
  /** Returns additional options for a cluster with more than `nodes` nodes. */
  readonly optionsOn?: (nodes: number) => Plan['options'];
  readonly bugs?: readonly string[];
  /** The bound for `bounded-staleness`, in milliseconds. */
  readonly maxStaleMs?: number;
  /** The anomaly that the design must show. Absent if the design is safe. */
  readonly shows?: Shows;
  /** The guarantees and rules that must hold in every run, whatever the faults. */
  readonly never: readonly Never[];
  /** The schedule that demonstrates the anomaly. Absent only if there is nothing to show. */
  readonly script?: Script;
  /** Why the script cannot run on a real cluster, as a clause. */
  readonly onlySimulated?: string;
  /** Why the script needs exactly `nodes` nodes, as a clause. */
  readonly onlyNodes?: string;
  /** The random plans. */
  readonly campaign: {
    /** The number of plans within which the anomaly must be found. */
    readonly seeds: number;
    /** Options that differ from the script's, such as automatic failover instead of an operator. */
    readonly options?: Plan['options'];
    /** Settings that differ from the defaults of `splitbrain test`. */
    readonly settings?: Partial<
      PlanSettings & Pick<Plan, 'timeLimitMs' | 'quiescenceMs' | 'operationTimeoutMs' | 'capacity'>
    >;
  };
}

/** The argument of `defineExperiment`. */
export type ExperimentDefinition = Omit<Experiment, 'topic' | 'options'> &
  Partial<Pick<Experiment, 'topic' | 'options'>>;

/**
 * Defines an experiment, which `splitbrain experiment --load MODULE` can run.
 * @throws TypeError if it has no expectations, because it would then always pass
 */
export function defineExperiment(definition: ExperimentDefinition): Experiment {
  const { id, shows, never } = definition;
  if (!shows && never.length === 0) {
    throw new TypeError(`Experiment ${id} has no expectations. Set "shows", or list a guarantee in "never".`);
  }
  return { topic: 'Custom experiments', options: {}, ...definition };
}

/** Experiments with the same topic. */
export interface ExperimentGroup {
  /** The topic. */
  readonly topic: string;
  readonly experiments: readonly Experiment[];
}

/** A hand-written schedule: the operations of each client and the faults, with their times. */
export interface Script {
  /** The operations of each client, in order. */
  readonly clients: readonly (readonly PlannedOperation[])[];
  readonly faults?: readonly ScriptedFault[];
  /** The time at which clients stop and the remaining faults are healed, in milliseconds. */
  readonly untilMs: number;
  readonly operationTimeoutMs?: number;
  /** Changes to the default network, in which every message takes 1 ms. */
  readonly network?: Partial<NetworkPlan>;
  /** The number of messages that each node can process per second. */
  readonly capacity?: number;
  readonly clocks?: Readonly<Record<string, ClockPlan>>;
  /** The latency of an fsync, in milliseconds. */
  readonly syncMs?: number;
}

/** A fault in a script. Its ID and, for a partition, the links between its `sides` are filled in later. */
export type ScriptedFault = Omit<PlannedFault, 'id'> & {
  readonly kind: string;
  readonly sides?: readonly [left: readonly string[], right: readonly string[]];
};

/** Returns a write to a register. */
export function write(atMs: number, node: string, key: string, value: Value): PlannedOperation {
  return { atMs, node, f: 'write', key, value };
}

/** Returns a read of a register. */
export function read(atMs: number, node: string, key: string): PlannedOperation {
  return { atMs, node, f: 'read', key, value: null };
}

/** Returns an arbitrary operation. */
export function invoke(
  atMs: number,
  node: string,
  f: string,
  key: string,
  value: Value = null,
): PlannedOperation {
  return { atMs, node, f, key, value };
}

/** Returns an atomic read of several registers. */
export function readAll(atMs: number, node: string, keys: readonly string[]): PlannedOperation {
  return { atMs, node, f: 'multi-read', value: Object.fromEntries(keys.map((key) => [key, null])) };
}

/** Returns a partition between two groups of nodes. */
export function partition(
  fromMs: number,
  toMs: number,
  left: readonly string[],
  right: readonly string[],
): ScriptedFault {
  return {
    kind: 'partition',
    atMs: fromMs,
    durationMs: toMs - fromMs,
    shape: 'halves',
    sides: [left, right],
  };
}

/** Returns a crash of nodes, which restart from their disks at `toMs`. */
export function crash(
  fromMs: number,
  toMs: number,
  nodes: readonly string[],
  unsynced: UnsyncedOutcome = 'kept',
): ScriptedFault {
  return { kind: 'kill', atMs: fromMs, durationMs: toMs - fromMs, nodes, unsynced };
}

/** Returns a pause of nodes, which resume at `toMs`. */
export function pause(fromMs: number, toMs: number, nodes: readonly string[]): ScriptedFault {
  return { kind: 'pause', atMs: fromMs, durationMs: toMs - fromMs, nodes };
}

/** Returns a fault that offsets the wall clocks of nodes. */
export function skewClocks(
  fromMs: number,
  toMs: number,
  nodes: readonly string[],
  offsetMs: number,
): ScriptedFault {
  return { kind: 'clock', atMs: fromMs, durationMs: toMs - fromMs, shape: 'jump', nodes, offsetMs };
}

/** Returns an admin command that promotes a node to leader. */
export function promote(atMs: number, node: string): ScriptedFault {
  return { kind: 'promote', atMs, durationMs: 0, node };
}

/**
 * Returns a membership change that makes exactly these nodes members until `toMs`, after which all nodes are members.
 */
export function setMembers(fromMs: number, toMs: number, nodes: readonly string[]): ScriptedFault {
  return { kind: 'members', atMs: fromMs, durationMs: toMs - fromMs, nodes };
}

/** Returns `count` operations at regular intervals. `operation` receives the time and a number starting at 1. */
export function repeated(
  fromMs: number,
  everyMs: number,
  count: number,
  operation: (atMs: number, number: number) => PlannedOperation,
): PlannedOperation[] {
  return Array.from({ length: count }, (_, index) => operation(fromMs + index * everyMs, index + 1));
}

/** Returns a script with additional faults. */
export function withFaults(script: Script, ...faults: readonly ScriptedFault[]): Script {
  return { ...script, faults: [...(script.faults ?? []), ...faults] };
}
