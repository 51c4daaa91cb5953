import { builtIn } from '../cli/builtins.js';
import type { Value } from '../history/event.js';
import { defaultSettings, type RunSettings } from '../run/settings.js';
import type { UnsyncedOutcome } from './cluster.js';
import type { ClockPlan, NetworkPlan, Plan, PlannedFault, PlannedOperation } from './plan.js';
import { regionsWith } from './regions.js';
import { userName } from './workload.js';

/** A directed schedule: the operations of each client and the faults, with their times. */
export interface Script {
  /** Operations of each client, in order. */
  readonly clients: readonly (readonly PlannedOperation[])[];
  readonly faults: readonly ScriptedFault[];
  /** Time in milliseconds at which clients stop and all remaining faults end. */
  readonly untilMs: number;
  readonly operationTimeoutMs?: number;
  /** Differences from the default network, in which every message takes 1 ms. */
  readonly network?: Partial<NetworkPlan>;
  /** Number of messages that each node can process in a second. */
  readonly capacity?: number;
  readonly clocks?: Readonly<Record<string, ClockPlan>>;
  /** Time that a disk takes for a sync. */
  readonly syncMs?: number;
}

/** A fault of a script. `planOf` adds its id and, for partitions, the links between the two sides. */
export type ScriptedFault = Omit<PlannedFault, 'id'> & {
  readonly kind: string;
  readonly sides?: readonly [one: readonly string[], other: readonly string[]];
};

/** The cluster for which a script becomes a plan. */
export interface ScriptContext {
  readonly id: string;
  readonly target: string;
  readonly workload: string;
  readonly nodes: number;
  /** Number of nodes in each place; absent if they have no places. */
  readonly regions?: RunSettings['regions'];
  /** Number of nodes, the last ones, that the script does not mention. */
  readonly added?: number;
  /** All of the target's options with their values. */
  readonly options: Plan['options'];
  readonly bugs?: readonly string[];
}

/** Returns a write of a register. */
export function write(atMs: number, node: string, key: string, value: Value): PlannedOperation {
  return { atMs, node, f: 'write', key, value };
}

/** Returns a read of a register. */
export function read(atMs: number, node: string, key: string): PlannedOperation {
  return { atMs, node, f: 'read', key, value: null };
}

/** Returns any other operation. */
export function act(
  atMs: number,
  node: string,
  f: string,
  key: string,
  value: Value = null,
): PlannedOperation {
  return { atMs, node, f, key, value };
}

/** Returns a read of several registers together. */
export function readAll(atMs: number, node: string, keys: readonly string[]): PlannedOperation {
  return { atMs, node, f: 'multi-read', value: Object.fromEntries(keys.map((key) => [key, null])) };
}

/** Returns a partition: no messages pass between the two sides. */
export function apart(
  fromMs: number,
  toMs: number,
  one: readonly string[],
  other: readonly string[],
): ScriptedFault {
  return { kind: 'partition', atMs: fromMs, durationMs: toMs - fromMs, shape: 'halves', sides: [one, other] };
}

/** Returns a crash of nodes, which restart with what is on their disks. */
export function down(
  fromMs: number,
  toMs: number,
  nodes: readonly string[],
  unsynced: UnsyncedOutcome = 'kept',
): ScriptedFault {
  return { kind: 'kill', atMs: fromMs, durationMs: toMs - fromMs, nodes, unsynced };
}

/** Returns a pause of nodes, which then continue as if nothing had happened. */
export function paused(fromMs: number, toMs: number, nodes: readonly string[]): ScriptedFault {
  return { kind: 'pause', atMs: fromMs, durationMs: toMs - fromMs, nodes };
}

/** Returns a clock fault that sets the wall clocks of nodes wrong by an offset. */
export function skewed(
  fromMs: number,
  toMs: number,
  nodes: readonly string[],
  offsetMs: number,
): ScriptedFault {
  return { kind: 'clock', atMs: fromMs, durationMs: toMs - fromMs, shape: 'jump', nodes, offsetMs };
}

/** Returns a promotion: an operator makes a node the leader. */
export function promoted(atMs: number, node: string): ScriptedFault {
  return { kind: 'promote', atMs, durationMs: 0, node };
}

/**
 * Returns a change of membership: an operator adds and removes nodes until these are the members, and makes all nodes
 * members again at the end.
 */
export function membersAre(fromMs: number, toMs: number, nodes: readonly string[]): ScriptedFault {
  return { kind: 'members', atMs: fromMs, durationMs: toMs - fromMs, nodes };
}

/** Turns a script into a plan. Nothing in the plan is random except choices of the replicas themselves. */
export function planOf(
  {
    clients,
    faults,
    untilMs,
    operationTimeoutMs = 500,
    network,
    capacity,
    clocks = {},
    syncMs = 0.5,
  }: Script,
  { id, target, workload, nodes: count, regions: counts, added = 0, options, bugs = [] }: ScriptContext,
): Plan {
  const regions = counts && regionsWith(counts, clients.length);
  const nodes = regions
    ? Object.keys(regions.nodes)
    : Array.from({ length: count }, (_, index) => `n${index + 1}`);
  const { devices, final } = builtIn.workload(workload);
  const keys = new Set(
    clients
      .flat()
      .flatMap(({ key, f, value }) => (f === 'multi-read' ? Object.keys(value as object) : (key ?? []))),
  );
  return {
    version: 1,
    seed: `script ${id}`,
    target,
    workload,
    nodes,
    ...(regions && { regions }),
    ...(capacity !== undefined && { capacity }),
    options,
    bugs,
    timeLimitMs: untilMs,
    operationTimeoutMs,
    quiescenceMs: defaultSettings.quiescenceMs,
    minEvidence: 0,
    minRecovery: 0,
    keys: [...keys].sort(),
    ...(final && { final }),
    clients: clients.map((operations, index) => ({
      ...(devices !== undefined && { user: userName(index, devices) }),
      operations,
    })),
    faults: faults.map(
      (fault, index) =>
        ({ ...linked(fault, nodes.slice(count - added)), id: `${fault.kind}-${index + 1}` }) as PlannedFault,
    ),
    network: {
      minLatencyMs: 1,
      meanLatencyMs: 0,
      latency: 'uniform',
      loss: 0,
      duplication: 0,
      reordering: false,
      ...network,
    },
    clocks: Object.fromEntries(nodes.map((node) => [node, clocks[node] ?? { offsetMs: 0, driftPpm: 0 }])),
    disk: { minSyncMs: syncMs, maxSyncMs: syncMs },
    settings: {
      rate: 1,
      concurrency: Math.max(1, clients.length),
      faults: [...new Set(faults.map(({ kind }) => kind))],
      faultIntervalMs: 0,
      faultDurationMs: 0,
      workloadOptions: {},
    },
  };
}

/**
 * Lists the links between the two sides of a partition. Nodes that the script does not mention are on the larger side.
 */
function linked({ sides, ...fault }: ScriptedFault, added: readonly string[]): ScriptedFault {
  if (!sides) return fault;
  const [smaller, larger] = [...sides].sort((a, b) => a.length - b.length) as [string[], string[]];
  const all = [...larger, ...added];
  const links = smaller.flatMap((a) =>
    all.flatMap((b) => [
      [a, b],
      [b, a],
    ]),
  );
  return { ...fault, links };
}

/** Returns operations of one client at regular intervals. */
export function repeated(
  fromMs: number,
  everyMs: number,
  count: number,
  operation: (atMs: number, number: number) => PlannedOperation,
): PlannedOperation[] {
  return Array.from({ length: count }, (_, index) => operation(fromMs + index * everyMs, index + 1));
}

/** Adds to a script a client that writes a register that no statement changes, and one that reads it. */
export function besideRegister(script: Script): Script {
  const { clients, untilMs } = script;
  return {
    ...script,
    clients: [...clients, [write(650, 'n1', 'register', 1)], [read(untilMs - 300, 'n2', 'register')]],
  };
}
