// The final state of replicated registers: what inspections and final reads return after faults have healed and the
// quiescence period has passed. `convergence.ts` compares replicas with each other, and `durability.ts` compares them
// with acknowledged writes. `delivery.ts` has the corresponding guarantees of queues and logs.

import type { Findings } from '../../api/checker.js';
import { groupBy } from '../../base/collections.js';
import type { Read, Register, Registers } from '../register/registers.js';

/** Returns each replica's version of a register. A replica that does not have the key stores the initial value. */
export function inspectedVersions({ inspections }: Registers, register: Register): Read[] {
  const { key } = register;
  const replicas = inspections.filter(({ elsewhere }) => key === undefined || !elsewhere.has(key));
  return replicas.map(({ operation, values }) => {
    const value = key === undefined ? null : (values.get(key) ?? null);
    const version = register.find(value);
    // A failed write has no position in the version order.
    return { operation, register, value, version: version?.write?.type === 'fail' ? undefined : version };
  });
}

/** Returns the final reads of each register. */
export function finalReads({ reads }: Registers): Map<Register, Read[]> {
  return groupBy(
    reads.filter(({ operation }) => operation.final),
    ({ register }) => register,
  );
}

/**
 * Returns the nodes that received requests but did not report their final state. Corrupted nodes are omitted: they may stay
 * down, and what only they store is then lost.
 */
export function nodesNotInspected({
  nodes,
  inspections,
  corrupted,
}: Pick<Registers, 'nodes' | 'inspections'> & Partial<Pick<Registers, 'corrupted'>>): string[] {
  const inspected = new Set(inspections.map(({ node }) => node));
  return [...nodes].filter((node) => !inspected.has(node) && !corrupted?.has(node)).sort();
}

/** Returns the reason why findings are inconclusive if the final state of some nodes is unknown. */
export function unknownNodes(nodes: readonly string[]): Pick<Findings, 'why'> {
  return nodes.length > 0 ? { why: `The final state of ${nodes.join(', ')} is unknown.` } : {};
}
