import type { KnownFaults } from '../api/fault.js';
import type { Plan, PlannedFault, PlannedOperation } from '../api/plan.js';
import { stream } from '../base/random.js';
import type { Value } from '../history/event.js';

/**
 * A way to make a plan simpler. The plan may have changed since the edit was made; it returns undefined when nothing is
 * left for it to do.
 */
export type Edit = (plan: Plan) => Plan | undefined;

/** The size of a plan: how much a person has to keep in mind to understand it. */
export interface PlanSize {
  /** Number of the clients' operations, without those of the final phase. */
  readonly operations: number;
  readonly clients: number;
  readonly faults: number;
  readonly keys: number;
  readonly nodes: number;
  /** Time during which clients and faults are active. */
  readonly lengthMs: number;
}

export function planSize({ clients, faults, keys, nodes, timeLimitMs }: Plan): PlanSize {
  return {
    operations: clients.reduce((sum, { operations }) => sum + operations.length, 0),
    clients: clients.length,
    faults: faults.length,
    keys: keys.length,
    nodes: nodes.length,
    lengthMs: timeLimitMs,
  };
}

/**
 * Returns a plan with each operation changed, or removed where `change` returns undefined. A conditional operation
 * (`ifFound`) is removed together with the operation before it, whose result it depends on.
 */
export function mapOperations(
  plan: Plan,
  change: (operation: PlannedOperation) => PlannedOperation | undefined,
): Plan {
  return {
    ...plan,
    clients: plan.clients.map((client) => {
      let wasRemoved = false;
      const operations = client.operations.flatMap((operation) => {
        const changed = wasRemoved && operation.ifFound ? undefined : change(operation);
        wasRemoved = changed === undefined;
        return changed ?? [];
      });
      return { ...client, operations };
    }),
  };
}

/** Returns the keys that an operation names: its own, and those that it reads or writes together. */
export function keysOf({ key, value }: PlannedOperation, keys: readonly string[]): readonly string[] {
  if (key !== undefined) return [key];
  const named = new Set<string>();
  collect(value, named);
  const known = keys.filter((name) => named.has(name));
  // An operation that names no key may act on all of them.
  return known.length > 0 ? known : keys;
}

function collect(value: Value, into: Set<string>): void {
  if (typeof value === 'string') into.add(value);
  else if (Array.isArray(value)) for (const part of value) collect(part as Value, into);
  else if (value !== null && typeof value === 'object') {
    for (const [name, part] of Object.entries(value)) {
      into.add(name);
      collect(part, into);
    }
  }
}

/** Removes what a plan no longer needs: clients without operations, and keys that no operation names. */
export function tidyPlan(plan: Plan): Plan {
  const clients = plan.clients.filter(({ operations }) => operations.length > 0);
  const used = new Set(
    clients.flatMap(({ operations }) => operations.flatMap((operation) => keysOf(operation, plan.keys))),
  );
  const keys = plan.keys.filter((key) => used.has(key));
  if (clients.length === plan.clients.length && keys.length === plan.keys.length) return plan;
  return { ...plan, clients, keys };
}

/**
 * Returns a plan without the time from `fromMs` to `toMs`: operations and faults within it are removed, and everything after
 * it comes sooner. A fault that overlaps it becomes shorter.
 */
export function withoutWindow(plan: Plan, fromMs: number, toMs: number): Plan {
  const moved = (atMs: number): number =>
    rounded(atMs <= fromMs ? atMs : Math.max(fromMs, atMs - (toMs - fromMs)));
  const isWithin = (atMs: number): boolean => atMs >= fromMs && atMs < toMs;
  const shorter = mapOperations(plan, (operation) =>
    isWithin(operation.atMs) ? undefined : { ...operation, atMs: moved(operation.atMs) },
  );
  return {
    ...shorter,
    timeLimitMs: moved(plan.timeLimitMs),
    faults: plan.faults.flatMap((fault) => {
      const endMs = moved(fault.atMs + fault.durationMs);
      const atMs = moved(fault.atMs);
      return endMs > atMs ? [{ ...fault, atMs, durationMs: rounded(endMs - atMs) }] : [];
    }),
  };
}

/** Rounds to microseconds, like all times in plans. */
const rounded = (ms: number): number => Math.round(ms * 1000) / 1000;

/**
 * Returns a plan without one of its nodes. The nodes after it are renamed, so that they are n1, n2, … again. Its
 * operations go to the node before it, and faults that affected only this node are removed. The target's options stay as
 * they are.
 */
export function withoutNode(plan: Plan, node: string, known: KnownFaults): Plan {
  const index = plan.nodes.indexOf(node);
  const left = plan.nodes.filter((name) => name !== node);
  // The remaining nodes get the first names, in their order.
  const names = new Map(left.map((name, position) => [name, plan.nodes[position] as string]));
  const heir = names.get(left[Math.max(0, index - 1)] as string) as string;
  return {
    ...mapOperations(plan, (operation) => ({ ...operation, node: names.get(operation.node) ?? heir })),
    nodes: plan.nodes.slice(0, left.length),
    clocks: Object.fromEntries(
      left.flatMap((name) => {
        const clock = plan.clocks[name];
        return clock ? [[names.get(name) as string, clock] as const] : [];
      }),
    ),
    faults: plan.faults.flatMap((fault) => renamedFault(fault, plan.nodes, names, known) ?? []),
  };
}

function renamedFault(
  fault: PlannedFault,
  nodes: readonly string[],
  names: ReadonlyMap<string, string>,
  known: KnownFaults,
): PlannedFault | undefined {
  const { id, kind, atMs, durationMs, ...fields } = fault;
  const renamed: Record<string, Value> = {};
  for (const [name, value] of Object.entries(fields)) {
    const next = renamedValue(value, nodes, names);
    if (next === undefined || (Array.isArray(next) && next.length === 0)) return undefined;
    renamed[name] = next;
  }
  return known.fault(kind).fields.safeParse(renamed).success
    ? { id, kind, atMs, durationMs, ...renamed }
    : undefined;
}

/**
 * Renames the nodes in a fault's field. Returns undefined when the value needs the removed node: the node itself, or a
 * link to or from it.
 */
function renamedValue(
  value: Value,
  nodes: readonly string[],
  names: ReadonlyMap<string, string>,
): Value | undefined {
  if (typeof value === 'string') return nodes.includes(value) ? names.get(value) : value;
  if (!Array.isArray(value)) return value;
  const isGone = (part: Value): boolean =>
    Array.isArray(part)
      ? part.some((end) => isGone(end as Value))
      : typeof part === 'string' && nodes.includes(part) && !names.has(part);
  return value.flatMap((part) => {
    if (isGone(part as Value)) return [];
    const next = renamedValue(part as Value, nodes, names);
    return next === undefined ? [] : [next];
  });
}

/**
 * Maximum shifts of times, in milliseconds: less than a message's latency, about one, about an operation's, and longer.
 */
const SCALES_MS = [1, 4, 15, 60] as const;

/**
 * Returns a neighbour of a plan: the same operations and faults with other latencies, losses and disk times, and other
 * random choices of the replicas. Number 0 is the plan itself. Every second neighbour also shifts the times slightly.
 * Seeds are derived from the original plan's, so the neighbours of a neighbour are neighbours of the original.
 */
export function perturbPlan(plan: Plan, number: number): Plan {
  if (number === 0) return plan;
  const seed = `${rootOf(plan.seed)}~${number}`;
  const other = { ...plan, seed };
  return number % 2 === 0 ? withOtherTimes(other) : other;
}

const rootOf = (seed: string): string => seed.replace(/~\d+$/, '');

function withOtherTimes(plan: Plan): Plan {
  const { unit } = stream(plan.seed, 'variation');
  const scaleMs = SCALES_MS[Math.floor(unit() * SCALES_MS.length)] as number;
  /**
   * Shifts a time by at most `scaleMs`, to a tenth of a millisecond; the result is within the run and not before
   * `leastMs`.
   */
  const moved = (atMs: number, leastMs = 0): number => {
    const wanted = Math.round((atMs + (2 * unit() - 1) * scaleMs) * 10) / 10;
    return Math.max(leastMs, Math.min(wanted, Math.max(atMs, plan.timeLimitMs - 1)));
  };
  /** End of the latest fault of each kind, after its shift. */
  const freeFrom = new Map<string, number>();
  /** Faults of one kind stay apart and within the time limit, and a final fault stays at the end: claims rely on that. */
  const movedFault = (fault: PlannedFault): PlannedFault => {
    const { kind, atMs, durationMs } = fault;
    const wantedMs = moved(atMs);
    if (atMs >= plan.timeLimitMs) return fault;
    const later = plan.faults.filter((other) => other.kind === kind && other.atMs > atMs);
    const latestMs = Math.min(plan.timeLimitMs, ...later.map((other) => other.atMs)) - durationMs;
    const fits = wantedMs >= (freeFrom.get(kind) ?? 0) && wantedMs <= latestMs;
    const startMs = fits ? wantedMs : atMs;
    freeFrom.set(kind, startMs + durationMs);
    return { ...fault, atMs: startMs };
  };
  let lastMs = 0;
  const firsts = new Set(plan.clients.map(({ operations }) => operations[0]));
  return {
    ...mapOperations(plan, (operation) => {
      lastMs = moved(operation.atMs, firsts.has(operation) ? 0 : lastMs);
      return { ...operation, atMs: lastMs };
    }),
    faults: plan.faults.map(movedFault),
  };
}
