import type { ClusterKind } from '../../api/cluster.js';
import type { Experiment, Script, ScriptedFault } from '../../api/experiment.js';
import type { Plan, PlannedFault } from '../../api/plan.js';
import { regionsWith } from '../../api/regions.js';
import { userName, type Workload } from '../../api/workload.js';
import type { Value } from '../../history/event.js';
import type { Catalog } from '../../run/catalog.js';
import { defaultSettings, SettingsError } from '../../run/settings.js';
import { requireFaults } from '../../run/supported-faults.js';

/** The cluster on which to run a script. */
export interface ScriptCluster {
  readonly cluster?: ClusterKind;
  /** The number of nodes, if greater than the experiment's. */
  readonly nodes?: number | undefined;
}

/**
 * Returns the plan for an experiment's script, or undefined if it has none.
 * @throws SettingsError if the script cannot demonstrate anything on this cluster
 */
export function scriptedPlan(
  experiment: Experiment,
  catalog: Catalog,
  stage: ScriptCluster = {},
): Plan | undefined {
  const { cluster = 'simulation', nodes = experiment.nodes } = stage;
  const { script, options, optionsOn } = experiment;
  if (!script) return undefined;
  const target = catalog.target(experiment.target);
  requireNodes(experiment, nodes);
  const why = cluster === 'simulation' ? undefined : (experiment.onlySimulated ?? onlySimulated(script));
  if (why !== undefined) {
    throw new SettingsError(
      `${experiment.id} runs only in simulation because ${why}. Omit --cluster ${cluster}.`,
    );
  }
  requireFaults([...new Set(script.faults?.map(({ kind }) => kind))], cluster, target, catalog);
  const complete = target.options(nodes).parse({ ...options, ...optionsOn?.(nodes) });
  const { devices, final } = catalog.workload(experiment.workload);
  const context = { ...experiment, ...(devices !== undefined && { devices }), ...(final && { final }) };
  return planOf(script, { ...context, nodes, added: nodes - experiment.nodes, options: complete });
}

/** Returns why a script needs simulation, as a clause, or undefined if a real cluster can run it. */
function onlySimulated({ network, capacity, clocks, syncMs, faults = [] }: Script): string | undefined {
  if (capacity !== undefined) return 'it needs an exact node capacity';
  if (faults.some(({ unsynced }) => unsynced !== undefined && unsynced !== 'kept')) {
    return 'the operating system still flushes unsynced writes after kill -9';
  }
  if (network) return 'it needs exact network latencies';
  if (syncMs !== undefined) return 'it needs an exact fsync latency';
  if (clocks) return 'it needs clocks that are skewed from the start';
  return undefined;
}

function requireNodes({ id, nodes: minimum, regions, ...experiment }: Experiment, nodes: number): void {
  const onlyNodes = regions ? 'each of its nodes has a region' : experiment.onlyNodes;
  if (nodes < minimum) throw new SettingsError(`${id} needs ${minimum} nodes, but --nodes is ${nodes}.`);
  if (nodes > minimum && onlyNodes !== undefined) {
    throw new SettingsError(
      `${id} needs exactly ${minimum} nodes because ${onlyNodes}. Omit --nodes ${nodes}.`,
    );
  }
}

/** The cluster on which a script is to run. */
export interface ScriptContext extends Pick<Workload, 'devices' | 'final'> {
  readonly id: string;
  readonly target: string;
  readonly workload: string;
  readonly nodes: number;
  /** The number of nodes per region. */
  readonly regions?: Experiment['regions'];
  /** The number of trailing nodes that the script does not mention. */
  readonly added?: number;
  /** All target options, including defaults. */
  readonly options: Plan['options'];
  readonly bugs?: readonly string[];
}

/** Converts a script to a plan. Only the replicas' own choices are random. */
export function planOf(
  {
    clients,
    faults = [],
    untilMs,
    operationTimeoutMs = 500,
    network,
    capacity,
    clocks = {},
    syncMs = 0.5,
  }: Script,
  {
    id,
    target,
    workload,
    devices,
    final,
    nodes: count,
    regions: counts,
    added = 0,
    options,
    bugs = [],
  }: ScriptContext,
): Plan {
  const regions = counts && regionsWith(counts, clients.length);
  const nodes = regions
    ? Object.keys(regions.nodes)
    : Array.from({ length: count }, (_, index) => `n${index + 1}`);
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
    requireEffect: [],
    keys: [...keys].sort(),
    ...(final && { final }),
    clients: clients.map((operations, index) => ({
      ...(devices !== undefined && { user: userName(index, devices) }),
      operations,
    })),
    faults: faults.map(
      (fault, index) =>
        ({
          ...withLinks(fault, nodes.slice(count - added)),
          id: `${fault.kind}-${index + 1}`,
        }) as PlannedFault,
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

/** Expands the sides of a partition to links. Nodes that the script does not mention join the larger side. */
function withLinks({ sides, ...fault }: ScriptedFault, added: readonly string[]): ScriptedFault {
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

/**
 * Returns a plan with every time multiplied by `factor`: operations, timeouts, faults, clock offsets, and target
 * options whose names end in `Ms`. The schedule stays the same, but real latencies matter less. The plan's clock also
 * stops while the nemesis acts, which is the slowest step.
 */
export function slowMotion(plan: Plan, factor: number): Plan {
  return {
    ...plan,
    lockstep: true,
    options: slowed(plan.options, factor),
    timeLimitMs: plan.timeLimitMs * factor,
    operationTimeoutMs: plan.operationTimeoutMs * factor,
    clients: plan.clients.map(({ operations, ...client }) => ({
      ...client,
      operations: operations.map((operation) => ({ ...operation, atMs: operation.atMs * factor })),
    })),
    faults: plan.faults.map((fault) => slowed(fault, factor)),
  };
}

function slowed<T extends PlannedFault | Readonly<Record<string, Value>>>(times: T, factor: number): T {
  return Object.fromEntries(
    Object.entries(times).map(([name, value]) => [
      name,
      name.endsWith('Ms') && typeof value === 'number' ? value * factor : value,
    ]),
  ) as T;
}
