import fc, { type Arbitrary } from 'fast-check';
import type { KnownFaults } from '../api/fault.js';
import type { Plan, PlannedFault, PlannedOperation } from '../api/plan.js';
import { type Edit, mapOperations } from './edit-plan.js';

/** Suggests edits that remove nothing but make the rest of a plan easier to follow, the most effective first. */
export function* simplifications({ nodes }: Plan): Iterable<Edit> {
  yield (plan) =>
    calm({ loss: 0, duplication: 0, reordering: false, latency: 'uniform' })(rightClocks(plan, nodes));
  yield calm({ loss: 0 });
  yield calm({ duplication: 0 });
  yield calm({ reordering: false });
  yield calm({ latency: 'uniform' });
  yield (plan) => rightClocks(plan, nodes);
  for (const node of nodes) yield (plan) => rightClocks(plan, [node]);
  yield (plan) => ({ ...plan, disk: { ...plan.disk, maxSyncMs: plan.disk.minSyncMs } });
  yield smallValues;
  for (const stepMs of [100, 10, 1]) yield (plan) => roundTimes(plan, stepMs);
}

const calm =
  (network: Partial<Plan['network']>): Edit =>
  (plan) => ({ ...plan, network: { ...plan.network, ...network } });

function rightClocks(plan: Plan, nodes: readonly string[]): Plan {
  const right = nodes
    .filter((node) => plan.clocks[node])
    .map((node) => [node, { offsetMs: 0, driftPpm: 0 }] as const);
  return { ...plan, clocks: { ...plan.clocks, ...Object.fromEntries(right) } };
}

/** Replaces the numbers that are written by 1, 2, 3, … in their order, so that different numbers stay different. */
function smallValues(plan: Plan): Plan | undefined {
  // Numbers inside other values, such as the arguments of a compare-and-set, could collide with the new ones.
  const isNested = ({ value }: PlannedOperation): boolean => typeof value === 'object' && value !== null;
  if (plan.clients.some(({ operations }) => operations.some(isNested))) return undefined;
  const numbers = new Set<number>();
  mapOperations(plan, (operation) => {
    if (typeof operation.value === 'number') numbers.add(operation.value);
    return operation;
  });
  const small = new Map([...numbers].sort((a, b) => a - b).map((number, index) => [number, index + 1]));
  return mapOperations(plan, (operation) =>
    typeof operation.value === 'number'
      ? { ...operation, value: small.get(operation.value) as number }
      : operation,
  );
}

/** Rounds times to multiples of a step, which are shorter to read. Faults never become shorter by it. */
function roundTimes(plan: Plan, stepMs: number): Plan {
  const down = (ms: number): number => Math.floor(ms / stepMs) * stepMs;
  const up = (ms: number): number => Math.ceil(ms / stepMs) * stepMs;
  return {
    ...mapOperations(plan, (operation) => ({ ...operation, atMs: down(operation.atMs) })),
    timeLimitMs: up(plan.timeLimitMs),
    faults: plan.faults.map((fault) => {
      if (fault.atMs >= plan.timeLimitMs) return { ...fault, atMs: up(fault.atMs) };
      const atMs = down(fault.atMs);
      return { ...fault, atMs, durationMs: up(fault.atMs + fault.durationMs) - atMs };
    }),
  };
}

/** A part of a plan with an arbitrary that could have drawn it, so that fast-check can shrink it. */
export interface PlanPart<T = unknown> {
  readonly arbitrary: Arbitrary<T>;
  readonly value: T;
  /** Returns the plan with another value for this part; undefined where that is not a valid plan. */
  readonly put: (plan: Plan, value: T) => Plan | undefined;
}

/** Hides the type of the value: whoever shrinks a part only passes its values back to it. */
const part = <T>(one: PlanPart<T>): PlanPart => one as unknown as PlanPart;

/**
 * Lists every part of a plan that fast-check can shrink: first which faults and operations there are, then every number.
 */
export function planParts(plan: Plan, known: KnownFaults): PlanPart[] {
  return [
    part({
      arbitrary: fc.subarray([...plan.faults]),
      value: [...plan.faults],
      put: (now, faults) => ({ ...now, faults }),
    }),
    ...plan.clients.map(({ operations }, client) =>
      part({
        arbitrary: fc.subarray([...operations], { minLength: 1 }),
        value: [...operations],
        put: (now, kept) => {
          const own = new Set(now.clients[client]?.operations);
          return mapOperations(now, (operation) =>
            own.has(operation) && !kept.includes(operation) ? undefined : operation,
          );
        },
      }),
    ),
    ...plan.faults.flatMap((fault) => faultParts(fault, known)),
    ...plan.clients.flatMap((_, client) => operationTimes(plan, client)),
    lengthPart(plan, known),
    networkPart(plan),
    ...clockParts(plan),
    diskPart(plan),
  ];
}

const withClient = (plan: Plan, client: number, operations: Plan['clients'][number]['operations']): Plan => ({
  ...plan,
  clients: plan.clients.map((one, index) => (index === client ? { ...one, operations } : one)),
});

function withFault(plan: Plan, id: string, change: object, known: KnownFaults): Plan | undefined {
  const before = plan.faults.find((fault) => fault.id === id);
  if (!before) return undefined;
  const fault = { ...before, ...change };
  const { id: _id, kind, atMs: _at, durationMs: _duration, ...fields } = fault;
  if (!known.fault(kind).fields.safeParse(fields).success) return undefined;
  return { ...plan, faults: plan.faults.map((one) => (one === before ? fault : one)) };
}

/** Lists the parts of a fault: its time and duration, the nodes that it affects, and its own numbers. */
function faultParts(fault: PlannedFault, known: KnownFaults): PlanPart[] {
  const { id, kind: _kind, ...fields } = fault;
  return Object.entries(fields).flatMap(([name, value]): PlanPart[] => {
    const put = (plan: Plan, next: unknown): Plan | undefined => withFault(plan, id, { [name]: next }, known);
    if (typeof value === 'number' && Number.isInteger(value)) {
      return [part({ arbitrary: wholeNumber(value, name === 'durationMs' ? 1 : 0), value, put })];
    }
    // Only flat lists of nodes: the members of nested lists depend on each other.
    if (Array.isArray(value) && value.every((one) => typeof one === 'string')) {
      return [part({ arbitrary: fc.subarray([...value], { minLength: 1 }), value: [...value], put })];
    }
    return [];
  });
}

/** Lists the times at which a client invokes its operations; none may come before the previous one. */
function operationTimes({ clients }: Plan, client: number): PlanPart[] {
  const { operations } = clients[client] as Plan['clients'][number];
  return operations.flatMap(({ atMs }, position) => {
    const least = Math.ceil(operations[position - 1]?.atMs ?? 0);
    if (!Number.isInteger(atMs) || atMs <= least) return [];
    return part({
      arbitrary: fc.integer({ min: least, max: atMs }),
      value: atMs,
      put: (plan, next) => {
        const now = plan.clients[client]?.operations;
        if (!now?.[position] || next < (now[position - 1]?.atMs ?? 0)) return undefined;
        return withClient(
          plan,
          client,
          now.map((operation, index) => (index === position ? { ...operation, atMs: next } : operation)),
        );
      },
    });
  });
}

/** The length of the run. The quiescence period after it is a precondition of claims about the final state, and stays. */
function lengthPart({ timeLimitMs }: Plan, known: KnownFaults): PlanPart {
  return part({
    arbitrary: wholeNumber(Math.ceil(timeLimitMs), 1),
    value: Math.ceil(timeLimitMs),
    put: (plan, limit) => {
      const faults = plan.faults.map((fault) =>
        known.fault(fault.kind).atEnd
          ? { ...fault, atMs: limit }
          : { ...fault, durationMs: Math.min(fault.durationMs, limit - fault.atMs) },
      );
      const isLate = plan.clients.some(({ operations }) => operations.some(({ atMs }) => atMs >= limit));
      if (isLate || faults.some(({ durationMs }) => durationMs <= 0)) return undefined;
      return { ...plan, timeLimitMs: limit, faults };
    },
  });
}

/** The network's latencies in tenths of a millisecond and its probabilities in thousandths, as they are drawn. */
function networkPart({ network }: Plan): PlanPart {
  const value = {
    loss: Math.round(network.loss * 1000),
    duplication: Math.round(network.duplication * 1000),
    mean: Math.round(network.meanLatencyMs * 10),
    min: Math.round(network.minLatencyMs * 10),
  };
  return part({
    arbitrary: fc.record({
      loss: wholeNumber(value.loss),
      duplication: wholeNumber(value.duplication),
      mean: wholeNumber(value.mean, 1),
      min: wholeNumber(value.min, 1),
    }),
    value,
    put: (plan, { loss, duplication, mean, min }) => ({
      ...plan,
      network: {
        ...plan.network,
        loss: loss / 1000,
        duplication: duplication / 1000,
        meanLatencyMs: mean / 10,
        minLatencyMs: min / 10,
      },
    }),
  });
}

function clockParts({ clocks }: Plan): PlanPart[] {
  return Object.entries(clocks).map(([node, { offsetMs, driftPpm }]) => {
    const value = { offsetMs: Math.round(offsetMs), driftPpm: Math.round(driftPpm) };
    return part({
      arbitrary: fc.record({ offsetMs: wholeNumber(value.offsetMs), driftPpm: wholeNumber(value.driftPpm) }),
      value,
      put: (plan, clock) =>
        plan.clocks[node] ? { ...plan, clocks: { ...plan.clocks, [node]: clock } } : undefined,
    });
  });
}

/** The disk's sync times, in tenths of a millisecond. */
function diskPart({ disk }: Plan): PlanPart {
  const value = {
    min: Math.round(disk.minSyncMs * 10),
    more: Math.round((disk.maxSyncMs - disk.minSyncMs) * 10),
  };
  return part({
    arbitrary: fc.record({ min: wholeNumber(value.min, 1), more: wholeNumber(value.more) }),
    value,
    put: (plan, { min, more }) => ({ ...plan, disk: { minSyncMs: min / 10, maxSyncMs: (min + more) / 10 } }),
  });
}

/** Returns the whole numbers between `least` and a value; for negative values those between the value and 0. */
function wholeNumber(value: number, least = 0): Arbitrary<number> {
  return fc.integer(value < 0 ? { min: value, max: 0 } : { min: Math.min(least, value), max: value });
}
