import type { Guarantee } from '../api/checker.js';
import type { Plan } from '../api/plan.js';
import type { Claim } from '../api/verdict.js';
import { guaranteesNamed } from '../check/pipeline/registry.js';
import { builtIn, type Catalog } from './catalog.js';

/** Guarantees that only a simulation can test, because only there the messages that replicas receive are known. */
export const needsTruth: ReadonlySet<Guarantee> = new Set<Guarantee>([
  'strong-eventual-consistency',
  ...guaranteesNamed(['terry']),
]);

/**
 * Returns a plan that requires these guarantees in place of those that it required before; the same plan if no names are
 * given.
 * @throws UnknownNameError that lists all names
 */
export function requiring(
  plan: Plan,
  names: readonly string[] | undefined,
  catalog: Catalog = builtIn,
): Plan {
  if (names === undefined) return plan;
  const { required: _, ...rest } = plan;
  const required = guaranteesNamed(names, catalog.checkers);
  return required.length > 0 ? { ...rest, required } : rest;
}

/** Returns the promises that count in a run, together with required guarantees that the target does not promise. */
export function withRequired(claims: readonly Claim[], required: readonly Guarantee[]): readonly Claim[] {
  const beside = required.filter((name) => !claims.some(({ guarantee }) => guarantee === name));
  return [
    ...claims,
    ...beside.map((guarantee) => ({ guarantee, because: 'this run requires it', required: true as const })),
  ];
}
