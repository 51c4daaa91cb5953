// The basic edits of a plan, from which shrinking builds its candidates. None of them modifies its argument.

import type { KnownFaults } from '../api/fault.js';
import type { Plan, PlannedFault, PlannedOperation } from '../api/plan.js';
import { stream } from '../base/random.js';
import { isList, isMap, type Value } from '../history/event.js';

/** The size of a plan. */
export interface PlanSize {
  /** The number of client operations, excluding the final reads. */
  readonly operations: number;
  readonly clients: number;
  readonly faults: number;
  readonly keys: number;
  readonly nodes: number;
  /** How long clients and faults are active, in milliseconds. */
  readonly lengthMs: number;
}

/** A simplification of a plan. It may be applied after other edits, and returns undefined if it no longer applies. */
export type Edit = (plan: Plan) => Plan | undefined;

/** Returns the operations of all clients. */
export const operationsOf = ({ clients }: Pick<Plan, 'clients'>): PlannedOperation[] =>
  clients.flatMap(({ operations }) => operations);

/** Returns the distinct kinds of a plan's faults. */
export const faultKindsOf = ({ faults }: Pick<Plan, 'faults'>): string[] => [
  ...new Set(faults.map(({ kind }) => kind)),
];

/** Measures a plan. */
export function planSize(plan: Plan): PlanSize {
  return {
    operations: operationsOf(plan).length,
    clients: plan.clients.length,
    faults: plan.faults.length,
    keys: plan.keys.length,
    nodes: plan.nodes.length,
    lengthMs: plan.timeLimitMs,
  };
}

/**
 * Replaces each operation, or removes it if `change` returns undefined. A conditional operation (`ifFound`) is removed
 * along with its predecessor.
 */
export function mapOperations(
  plan: Plan,
  change: (operation: PlannedOperation) => PlannedOperation | undefined,
): Plan {
  const clients = plan.clients.map((client) => {
    let wasRemoved = false;
    const operations = client.operations.flatMap((operation) => {
      const changed = wasRemoved && operation.ifFound ? undefined : change(operation);
      wasRemoved = changed === undefined;
      return changed ?? [];
    });
    return { ...client, operations };
  });
  return { ...plan, clients };
}

/** Removes the given operations. */
export const withoutOperations = (plan: Plan, removed: ReadonlySet<PlannedOperation | undefined>): Plan =>
  mapOperations(plan, (operation) => (removed.has(operation) ? undefined : operation));

/** Returns the keys that an operation may access. One that mentions no key may access all of them. */
export function keysOf({ key, value }: PlannedOperation, keys: readonly string[]): readonly string[] {
  if (key !== undefined) return [key];
  const strings = new Set(stringsIn(value));
  const mentioned = keys.filter((name) => strings.has(name));
  return mentioned.length > 0 ? mentioned : keys;
}

function stringsIn(value: Value): string[] {
  if (typeof value === 'string') return [value];
  if (isList(value)) return value.flatMap(stringsIn);
  return isMap(value) ? [...Object.keys(value), ...Object.values(value).flatMap(stringsIn)] : [];
}

/** Removes clients without operations, and keys that no operation accesses. */
export function tidyPlan(plan: Plan): Plan {
  const clients = plan.clients.filter(({ operations }) => operations.length > 0);
  const used = new Set(operationsOf(plan).flatMap((operation) => keysOf(operation, plan.keys)));
  const keys = plan.keys.filter((key) => used.has(key));
  if (clients.length === plan.clients.length && keys.length === plan.keys.length) return plan;
  return { ...plan, clients, keys };
}

const roundToMicroseconds = (ms: number): number => Math.round(ms * 1000) / 1000;

/** Removes a time window and its operations. Later events move up, and overlapping faults become shorter. */
export function withoutWindow(plan: Plan, fromMs: number, toMs: number): Plan {
  const shift = (atMs: number): number =>
    roundToMicroseconds(atMs <= fromMs ? atMs : Math.max(fromMs, atMs - (toMs - fromMs)));
  return {
    ...mapOperations(plan, (operation) => {
      const { atMs } = operation;
      return atMs >= fromMs && atMs < toMs ? undefined : { ...operation, atMs: shift(atMs) };
    }),
    timeLimitMs: shift(plan.timeLimitMs),
    faults: plan.faults.flatMap((fault) => {
      const atMs = shift(fault.atMs);
      const endMs = shift(fault.atMs + fault.durationMs);
      return endMs > atMs ? [{ ...fault, atMs, durationMs: roundToMicroseconds(endMs - atMs) }] : [];
    }),
  };
}

/**
 * Removes a node and renames the later ones to close the gap. Its operations move to the previous node, and faults
 * that affected only this node are removed. The target's options are unchanged.
 */
export function withoutNode(plan: Plan, node: string, known: KnownFaults): Plan {
  const remaining = plan.nodes.filter((name) => name !== node);
  const newNames = new Map(remaining.map((name, index) => [name, plan.nodes[index] as string]));
  const fallback = plan.nodes[Math.max(0, plan.nodes.indexOf(node) - 1)] as string;
  const mentionsNode = (value: Value): boolean => (isList(value) ? value.some(mentionsNode) : value === node);
  const rename = (value: Value): Value => {
    if (isList(value)) return value.filter((element) => !mentionsNode(element)).map(rename);
    return typeof value === 'string' ? (newNames.get(value) ?? value) : value;
  };
  const faults = plan.faults.flatMap(({ id, kind, atMs, durationMs, ...fields }) => {
    const renamed = Object.fromEntries(Object.entries(fields).map(([name, value]) => [name, rename(value)]));
    const isValid =
      !Object.values(fields).includes(node) &&
      !Object.values(renamed).some((value) => isList(value) && value.length === 0) &&
      known.fault(kind).fields.safeParse(renamed).success;
    return isValid ? [{ id, kind, atMs, durationMs, ...renamed }] : [];
  });
  const clocks = [...newNames].flatMap(([name, newName]) => {
    const clock = plan.clocks[name];
    return clock ? [[newName, clock] as const] : [];
  });
  return {
    ...mapOperations(plan, (operation) => ({ ...operation, node: newNames.get(operation.node) ?? fallback })),
    nodes: plan.nodes.slice(0, remaining.length),
    clocks: Object.fromEntries(clocks),
    faults,
  };
}

/** Maximum time shifts in milliseconds: below a message's latency, near it, near an operation's latency, and above. */
const JITTER_MS = [1, 4, 15, 60] as const;

/**
 * Returns a perturbed plan: the same operations and faults under a derived seed, which changes latencies, message loss,
 * fsync times and the replicas' random choices. Number 0 is the plan itself, and even numbers also jitter the times.
 */
export function perturbPlan(plan: Plan, number: number): Plan {
  if (number === 0) return plan;
  const reseeded = { ...plan, seed: `${plan.seed.replace(/~\d+$/, '')}~${number}` };
  return number % 2 === 0 ? withJitter(reseeded) : reseeded;
}

function withJitter(plan: Plan): Plan {
  const { unit } = stream(plan.seed, 'variation');
  const jitterMs = JITTER_MS[Math.floor(unit() * JITTER_MS.length)] as number;
  const jitter = (atMs: number, earliestMs = 0): number => {
    const shiftedMs = Math.round((atMs + (2 * unit() - 1) * jitterMs) * 10) / 10;
    return Math.max(earliestMs, Math.min(shiftedMs, Math.max(atMs, plan.timeLimitMs - 1)));
  };
  const lastEndByKind = new Map<string, number>();
  // Claims assume that faults of one kind do not overlap, that they end in time, and that a final fault comes last.
  const jitterFault = (fault: PlannedFault): PlannedFault => {
    const { kind, atMs, durationMs } = fault;
    const shiftedMs = jitter(atMs);
    if (atMs >= plan.timeLimitMs) return fault;
    const later = plan.faults.filter((other) => other.kind === kind && other.atMs > atMs);
    const latestMs = Math.min(plan.timeLimitMs, ...later.map((other) => other.atMs)) - durationMs;
    const startMs = shiftedMs >= (lastEndByKind.get(kind) ?? 0) && shiftedMs <= latestMs ? shiftedMs : atMs;
    lastEndByKind.set(kind, startMs + durationMs);
    return { ...fault, atMs: startMs };
  };
  const firstOperations = new Set(plan.clients.map(({ operations }) => operations[0]));
  let previousMs = 0;
  return {
    ...mapOperations(plan, (operation) => {
      previousMs = jitter(operation.atMs, firstOperations.has(operation) ? 0 : previousMs);
      return { ...operation, atMs: previousMs };
    }),
    faults: plan.faults.map(jitterFault),
  };
}
