import type { Guarantee } from '../checkers/checker.js';
import { guaranteesNamed } from '../checkers/registry.js';
import type { GuaranteePromise } from '../checkers/verdict.js';
import type { Plan } from '../plan/plan.js';
import { builtIn, type Catalogue } from './catalogue.js';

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
  catalogue: Catalogue = builtIn,
): Plan {
  if (names === undefined) return plan;
  const { required: _, ...rest } = plan;
  const required = guaranteesNamed(names, catalogue.checkers);
  return required.length > 0 ? { ...rest, required } : rest;
}

/** Returns the promises that count in a run, together with required guarantees that the target does not promise. */
export function withRequired(
  promises: readonly GuaranteePromise[],
  required: readonly Guarantee[],
): readonly GuaranteePromise[] {
  const beside = required.filter((name) => !promises.some(({ guarantee }) => guarantee === name));
  return [
    ...promises,
    ...beside.map((guarantee) => ({ guarantee, because: 'this run requires it', required: true as const })),
  ];
}
