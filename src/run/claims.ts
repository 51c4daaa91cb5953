/**
 * Decides which of a target's claims and of the required guarantees a run checks. The same answer is printed before
 * the run and recorded in its verdict.
 */
import { type Checker, type Guarantee, supportsOperation } from '../api/checker.js';
import type { Fault, MayBreak } from '../api/fault.js';
import type { Plan } from '../api/plan.js';
import { longestRoundTripMs } from '../api/regions.js';
import type { Target } from '../api/target.js';
import type { Claim, SuspendedClaims } from '../api/verdict.js';
import type { Workload } from '../api/workload.js';
import { weakerThan, withCounterparts } from '../check/pipeline/hierarchy.js';
import { guaranteesNamed, isBuiltIn } from '../check/pipeline/registry.js';
import { checkerFor } from '../check/pipeline/run-checkers.js';
import type { Catalog } from './catalog.js';

/** Minimum operation timeout for checking liveness, in milliseconds. With less, clients may give up before any system could respond. */
const MIN_LIVENESS_TIMEOUT_MS = 300;

/** Guarantees that every workload can check, if the plan has the setting that defines them. */
const DEFINED_BY: Readonly<Record<Guarantee, { readonly setting: keyof Plan; readonly option: string }>> = {
  availability: { setting: 'minAvailability', option: '--min-availability' },
  'clean-logs': { setting: 'failOnLog', option: '--fail-on-log' },
};

/** The claims of a run, divided by what its workload can check. */
export interface Claims {
  /** Guarantees that the run can check. */
  readonly checkable: readonly Guarantee[];
  /** Claims that count. One that is not checkable and has no counterpart makes the run unknown. */
  readonly claims: readonly Claim[];
  /** Claims that the run cannot check and does not have to, without those that follow from others among them. */
  readonly unchecked: readonly Guarantee[];
}

/**
 * Returns the claims of a plan's target under the plan's workload.
 * @param plan a plan with all options of its target
 * @param hasGroundTruth true if replicas record the versions that they hold, which they do only in simulation
 */
export function claimsOf(plan: Plan, hasGroundTruth: boolean, catalog: Catalog): Claims {
  const workload = catalog.workload(plan.workload);
  const suitsOperations = (guarantee: Guarantee): boolean => {
    // If no user has several devices, it means the same as read your writes.
    if (guarantee === 'user-read-your-writes' && workload.devices === undefined) return false;
    const checker = checkerFor(guarantee, workload.model, undefined, catalog.checkers);
    return workload.operations.every((f) => supportsOperation(checker, f));
  };
  const checkable = checkableGuarantees(workload, catalog).filter(
    (guarantee) =>
      (hasGroundTruth || !needsTruth.has(guarantee)) &&
      (guarantee !== 'liveness' || plan.operationTimeoutMs >= MIN_LIVENESS_TIMEOUT_MS),
  );
  const claims: Claim[] = [];
  const unchecked: Guarantee[] = [];
  const roundTripMs = plan.regions && longestRoundTripMs(plan.regions);
  const stated = catalog
    .target(plan.target)
    .claims(plan.options, plan.nodes.length, plan.workload, roundTripMs);
  for (const { ifCheckable, ...claim } of stated) {
    const { guarantee } = claim;
    if (!ifCheckable) {
      const isWaived =
        plan.allowUnchecked?.includes(guarantee) &&
        !withCounterparts([claim], checkable).every((mapped) => checkable.includes(mapped.guarantee));
      if (isWaived) unchecked.push(guarantee);
      else claims.push(claim);
    } else if (suitsOperations(guarantee)) {
      // Liveness is tested only by a minority of nodes that stays broken to the end.
      if (guarantee === 'liveness' && !plan.faults.some(({ kind }) => kind === 'minority')) continue;
      if (checkable.includes(guarantee) && !workload.optionalGuarantees?.includes(guarantee))
        claims.push(claim);
      // A required guarantee is checked, or makes the run unknown, whatever the target claims.
      else if (!plan.required?.includes(guarantee)) unchecked.push(guarantee);
    }
  }
  const isImplied = (guarantee: Guarantee): boolean =>
    stated.some((claim) => weakerThan(claim.guarantee).has(guarantee));
  return {
    checkable,
    claims,
    unchecked: unchecked.filter((name) => plan.allowUnchecked?.includes(name) || !isImplied(name)),
  };
}

/** Explains why a run cannot check a claim or a required guarantee, and what to do about it. */
export function whyUnsupported({ guarantee, required }: Claim, plan: Plan, catalog: Catalog): string {
  const waiver = required ? 'remove it from --require' : `pass --allow-unchecked ${guarantee}`;
  const definition = DEFINED_BY[guarantee];
  if (definition) return `It needs ${definition.option}. Set that, or ${waiver}.`;
  if (catalog.workload(plan.workload).guarantees.includes(guarantee)) {
    return needsTruth.has(guarantee)
      ? `It needs replicas that record ground truth. Use --cluster simulation, or ${waiver}.`
      : `Operations time out too soon. Use --operation-timeout ${MIN_LIVENESS_TIMEOUT_MS}ms or more, or ${waiver}.`;
  }
  const { operations, name: target } = catalog.target(plan.target);
  const others = catalog.workloads.filter(
    (workload) =>
      (workload.onlyTarget ?? target) === target &&
      workload.operations.every((f) => supportsOperation({ operations }, f)) &&
      checkableGuarantees(workload, catalog).includes(guarantee),
  );
  const advice =
    others.length > 0
      ? `Use a workload that can (${others.map(({ name }) => name).join(', ')}), or ${waiver}.`
      : `No workload with the operations of this target can; ${waiver}.`;
  return `Workload ${plan.workload} cannot check it. ${advice}`;
}

/**
 * Returns what to say before a run, a sentence each: names that are mapped to counterparts, and claims that the run
 * cannot check.
 * @param plan a plan with all options of its target
 */
export function claimNotices(plan: Plan, isSimulated: boolean, catalog: Catalog): string[] {
  const { checkable, claims, unchecked } = claimsOf(plan, isSimulated, catalog);
  const notices = withCounterparts(withRequired(claims, plan.required ?? []), checkable).flatMap((claim) => {
    const { guarantee, mappedFrom } = claim;
    if (mappedFrom) return `Workload ${plan.workload} checks ${mappedFrom.join(', ')} as ${guarantee}.`;
    const setting = DEFINED_BY[guarantee]?.setting;
    if (checkable.includes(guarantee) || (setting && plan[setting] !== undefined)) return [];
    return `${guarantee} will not be checked, so the result cannot be a pass. ${whyUnsupported(claim, plan, catalog)}`;
  });
  if (unchecked.length > 0)
    notices.push(
      `Claims of ${plan.target} that this run of workload ${plan.workload} cannot check: ${unchecked.join(', ')}.`,
    );
  return notices;
}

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
export function withRequiredGuarantees(
  plan: Plan,
  names: readonly string[] | undefined,
  catalog: Catalog,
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

/** Returns the guarantees that a workload can test: those that it names, and a project's own that suit all of its operations. */
export function checkableGuarantees(
  {
    guarantees: checks,
    optionalGuarantees = [],
    operations,
  }: Pick<Workload, 'guarantees' | 'optionalGuarantees' | 'operations'>,
  { checkers }: Pick<Catalog, 'checkers'>,
): readonly Guarantee[] {
  const others = checkers.filter(({ guarantee }) => !isBuiltIn(guarantee) && !checks.includes(guarantee));
  const able = others.filter((checker) => operations.every((f) => supportsOperation(checker, f)));
  return [...checks, ...optionalGuarantees, ...able.map(({ guarantee }) => guarantee)];
}

/**
 * Returns a project's own checkers that a run may need, because its workload can test or its target promises the guarantee.
 * @throws UnknownNameError if a guarantee has no checker
 */
export function ownCheckersOf(
  { options, nodes }: Pick<Plan, 'options' | 'nodes'>,
  target: Target,
  workload: Workload,
  catalog: Catalog,
): readonly Checker[] {
  const claimed = target.claims(options, nodes.length, workload.name).map(({ guarantee }) => guarantee);
  const names = new Set([...checkableGuarantees(workload, catalog), ...claimed]);
  return [...names].filter((name) => !isBuiltIn(name)).map((name) => catalog.checker(name));
}

/**
 * Divides a target's promises, including implied ones, into those that count in a run with these faults, and those that one
 * of the faults may break.
 */
export function suspendClaims(
  claims: readonly Claim[],
  faults: readonly Pick<Fault, 'kind' | 'mayBreak'>[],
): { claims: readonly Claim[]; suspended: readonly SuspendedClaims[] } {
  const breaking = faults.flatMap(({ kind, mayBreak }) => (mayBreak ? [{ kind, mayBreak }] : []));
  if (breaking.length === 0) return { claims, suspended: [] };
  const suspended = breaking
    .map(({ kind, mayBreak }) => ({
      fault: kind,
      guarantees: claims.map(({ guarantee }) => guarantee).filter((guarantee) => breaks(mayBreak, guarantee)),
      because: mayBreak.because,
    }))
    .filter(({ guarantees }) => guarantees.length > 0);
  return {
    claims: claims.filter(({ guarantee }) => !breaking.some(({ mayBreak }) => breaks(mayBreak, guarantee))),
    suspended,
  };
}

function breaks({ guarantees }: MayBreak, guarantee: Guarantee): boolean {
  if (guarantees === 'all' || guarantees.includes(guarantee)) return true;
  const weaker = weakerThan(guarantee);
  return guarantees.some((broken) => weaker.has(broken));
}
