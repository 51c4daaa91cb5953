import type { Plan } from '../../api/plan.js';
import { QUORUM_READERS } from '../../history/event.js';

/**
 * Returns the first process number of the final phase. No client of the main phase can reach it by retiring processes.
 */
export function firstFinalProcess({ clients }: Pick<Plan, 'clients'>): number {
  const retirable = clients.reduce((most, { operations }) => Math.max(most, operations.length + 1), 1);
  return clients.length * retirable;
}

/**
 * Returns the name under which a client sends messages. It comes from the client's first process; the processes that
 * replace it keep the name.
 */
export function clientName(firstProcess: number): string {
  return `c${firstProcess}`;
}

/** Returns the name of the client to which a process belongs. */
export function clientOf(process: number, plan: Pick<Plan, 'clients' | 'nodes'>): string {
  const final = firstFinalProcess(plan);
  if (process < final) return clientName(process % plan.clients.length);
  const first = process >= QUORUM_READERS ? QUORUM_READERS : final;
  return clientName(first + ((process - first) % plan.nodes.length));
}
