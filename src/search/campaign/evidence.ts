import { isUnsupported } from '../../api/checker.js';
import type { Cause, Requirements, RunEvidence, Verdict } from '../../api/verdict.js';
import { defaultThresholds, MIN_SAMPLE } from '../../check/pipeline/evidence.js';
import { weakerThan } from '../../check/pipeline/hierarchy.js';

/** Number of chances that a guarantee had to fail (`met`), and the number required for a verdict (`needed`). */
export interface Evidence {
  readonly observed: number;
  readonly required: number;
  /** Present if `needed` is a share of the seed's operations, so that it adds up like `met`. */
  readonly isShare?: true;
}

/** Evidence by its subject: a guarantee, or operations under a kind of fault. */
export type EvidenceByName = Readonly<Record<string, Evidence>>;

/** What one seed contributes to a campaign. */
export interface SeedOutcome {
  readonly valid: boolean | 'unknown';
  readonly evidence: EvidenceByName;
  /** The reason why the seed is unknown, or would be without its failures. */
  readonly why?: string;
}

/** Gaps in the evidence of a seed that other seeds can fill. */
const POOLED_CAUSES: ReadonlySet<Cause['kind']> = new Set([
  'too-little-evidence',
  'too-little-activity',
  'unmet-fault',
] as const);

/**
 * Returns the outcome of one seed. Thin evidence alone does not make it `unknown`: one seed may have too little where all
 * seeds together have enough, so the campaign adds it up.
 */
export function seedOutcome(
  verdict: Verdict,
  minEvidence: number,
  thresholds: Requirements = {},
): SeedOutcome {
  const { valid, results, faults, causes } = verdict;
  const needed = Math.max(1, minEvidence);
  const checked = results.filter((result) => result.claim && !isUnsupported(result));
  const evidence: Record<string, Evidence> = verdict.evidence ? activityOf(verdict.evidence, thresholds) : {};
  for (const { guarantee, evidence: own, impliedBy } of checked) {
    // Evidence for another promise is counted there, not twice.
    const isElsewhere = checked.some((one) => one.guarantee === impliedBy);
    evidence[guarantee] = { observed: isElsewhere ? 0 : own.checked, required: needed };
  }
  for (const { kind, operations } of faults)
    evidence[`operations under ${kind}`] = { observed: operations, required: 1 };
  const undecided = checked.find(
    ({ holds, evidence: own, facts }) =>
      holds === 'unknown' && (own.checked >= needed || facts?.['undecidedAnomalies'] !== undefined),
  );
  const gap = causes.find((cause) => cause.valid === 'unknown' && !POOLED_CAUSES.has(cause.kind));
  if (valid !== false && !gap && !undecided && checked.length > 0) return { valid: true, evidence };
  const why = gap?.text ?? undecided?.why;
  return { valid: valid === false ? false : 'unknown', evidence, ...(why !== undefined && { why }) };
}

/** Beginning of the names of evidence about activity, as opposed to guarantees and faults. */
export const ACTIVITY = 'operations that ';

/** Returns the activity of a seed with what the thresholds ask of it. */
function activityOf(
  { planned = 0, executed, succeeded, kinds, duringFaults }: RunEvidence,
  thresholds: Requirements,
): Record<string, Evidence> {
  const {
    minSuccess = defaultThresholds.minSuccess,
    minExecuted = defaultThresholds.minExecuted,
    minDuringFaults = defaultThresholds.minDuringFaults,
  } = thresholds;
  // Whole numbers add up to the same sum in any order.
  const share = (met: number, minimum: number, all: number): Evidence => ({
    observed: met,
    required: all < MIN_SAMPLE ? 0 : Math.ceil(minimum * all),
    isShare: true,
  });
  const evidence: Record<string, Evidence> = {
    [`${ACTIVITY}succeeded`]: share(succeeded, minSuccess, executed),
    [`${ACTIVITY}were executed`]: share(executed, minExecuted, planned),
  };
  for (const kind of kinds) {
    const needed = minSuccess > 0 && kind.unserved >= MIN_SAMPLE ? 1 : 0;
    evidence[`${ACTIVITY}succeeded (${kind.f})`] = { observed: kind.succeeded, required: needed };
  }
  if (duringFaults !== undefined) {
    evidence[`${ACTIVITY}succeeded during faults`] = { observed: duringFaults, required: minDuringFaults };
  }
  return evidence;
}

/** Adds up the evidence of two parts of a campaign. */
export function sumEvidence(one: EvidenceByName, other: EvidenceByName): EvidenceByName {
  const sum: Record<string, Evidence> = { ...one };
  for (const [name, { observed: met, required: needed, isShare }] of Object.entries(other)) {
    const known = sum[name] ?? { observed: 0, required: 0 };
    sum[name] = isShare
      ? { observed: known.observed + met, required: known.required + needed, isShare }
      : { observed: known.observed + met, required: Math.max(known.required, needed) };
  }
  return sum;
}

/** Returns the strongest promise with enough evidence from which a guarantee follows; undefined if there is none. */
export function impliedIn(evidence: EvidenceByName, guarantee: string): string | undefined {
  const stronger = Object.entries(evidence).flatMap(([name, { observed: met, required: needed }]) =>
    met >= needed && weakerThan(name).has(guarantee) ? [name] : [],
  );
  return stronger.sort((a, b) => weakerThan(b).size - weakerThan(a).size)[0];
}

/**
 * Lists the guarantees and kinds of faults with too little evidence, except guarantees implied by a promise that has
 * enough.
 */
export function insufficientEvidence(evidence: EvidenceByName): string[] {
  return Object.entries(evidence).flatMap(([name, { observed: met, required: needed }]) =>
    met < needed && impliedIn(evidence, name) === undefined ? [name] : [],
  );
}
