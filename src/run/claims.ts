/**
 * Decides which of a target's claims and of the required guarantees a run checks. The same answer is printed before
 * the run and recorded in its verdict.
 */
import { type Guarantee, knows } from '../api/checker.js';
import type { Plan } from '../api/plan.js';
import { longestRoundTripMs } from '../api/regions.js';
import type { Claim } from '../api/verdict.js';
import { weakerThan, withCounterparts } from '../check/pipeline/hierarchy.js';
import { checkerFor } from '../check/pipeline/pipeline.js';
import type { Catalog } from './catalog.js';
import { needsTruth, withRequired } from './required-guarantees.js';
import { guaranteesShownBy } from './shown-guarantees.js';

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
    return workload.operations.every((f) => knows(checker, f));
  };
  const checkable = guaranteesShownBy(workload, catalog).filter(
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
      workload.operations.every((f) => knows({ operations }, f)) &&
      guaranteesShownBy(workload, catalog).includes(guarantee),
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
