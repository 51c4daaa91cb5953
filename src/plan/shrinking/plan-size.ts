import type { Plan } from '../../api/plan.js';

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
