import type { Guarantee } from '../checkers/checker.js';
import { guaranteesNamed } from '../checkers/registry.js';
import type { GuaranteePromise } from '../checkers/verdict.js';
import type { ClusterKind } from '../cluster/cluster.js';
import type { Plan } from '../plan/plan.js';
import { builtIn, type Catalogue } from './catalogue.js';
import { SettingsError } from './settings-error.js';
import type { RunSettings } from './settings.js';
import { guaranteesShownBy } from './shown-guarantees.js';

/** Guarantees that only a simulation can test, because only there the messages that replicas receive are known. */
export const needsTruth: ReadonlySet<Guarantee> = new Set<Guarantee>([
  'strong-eventual-consistency',
  ...guaranteesNamed(['terry']),
]);

/**
 * Returns the guarantees for which names and groups stand.
 * @throws UnknownNameError that lists all names
 * @throws SettingsError if the run cannot test some of them
 */
export function requiredGuarantees(
  names: readonly string[],
  { workload, cluster }: Pick<RunSettings, 'workload' | 'cluster'>,
  catalogue: Catalogue,
): readonly Guarantee[] {
  const required = guaranteesNamed(names, catalogue.checkers);
  const able = guaranteesShownBy(catalogue.workload(workload), catalogue).filter(
    (name) => cluster === 'simulation' || !needsTruth.has(name),
  );
  const unable = required.filter((name) => !able.includes(name));
  if (unable.length === 0) return required;
  throw new SettingsError(
    `The workload ${workload} on the ${cluster} cluster cannot show ${unable.join(', ')}, so they cannot be required. It can show: ${able.join(', ')}.`,
  );
}

/**
 * Returns a plan that requires these guarantees in place of those that it required before; the same plan if no names are
 * given.
 * @throws UnknownNameError that lists all names
 * @throws SettingsError if the plan's workload cannot test some of them
 */
export function requiring(
  plan: Plan,
  names: readonly string[] | undefined,
  cluster: ClusterKind = 'simulation',
  catalogue: Catalogue = builtIn,
): Plan {
  if (names === undefined) return plan;
  const { required: _, ...rest } = plan;
  const required = requiredGuarantees(names, { workload: plan.workload, cluster }, catalogue);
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
