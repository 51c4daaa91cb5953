import type { Plan, PlannedOperation } from '../../api/plan.js';
import type { Edit } from './edit.js';
import { mapOperations } from './map-operations.js';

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
