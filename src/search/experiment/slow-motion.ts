import type { Plan, PlannedFault } from '../../api/plan.js';
import type { Value } from '../../history/event.js';

/**
 * Returns a plan with all times multiplied by `factor`: those of operations, timeouts and faults, clock offsets, and
 * target options that are times (their names end in `Ms`). The run stays the same, but whatever takes real time
 * (messages, disks, other work of the machine) matters less. The plan's time stops while the nemesis works, which takes
 * longest.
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
