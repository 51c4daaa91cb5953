import { NOT_LOOKED_FOR } from '../checkers/checker.js';
import { weakerThan } from '../checkers/lattice.js';
import type { Verdict } from '../checkers/verdict.js';

/** Number of chances that a guarantee had to fail (`met`), and the number required for a verdict (`needed`). */
export interface Evidence {
  readonly met: number;
  readonly needed: number;
}

/** Evidence by its subject: a guarantee, or operations under a kind of fault. */
export type EvidenceByName = Readonly<Record<string, Evidence>>;

/**
 * Returns the outcome of one seed. Thin evidence alone does not make it `unknown`: one seed may have too little where all
 * seeds together have enough, so the campaign adds it up.
 */
export function seedOutcome(
  { valid, judgements, faults, causes }: Verdict,
  minEvidence: number,
): { readonly valid: boolean | 'unknown'; readonly evidence: EvidenceByName } {
  const needed = Math.max(1, minEvidence);
  const judged = judgements.filter(({ promise, evidence }) => promise && evidence.what !== NOT_LOOKED_FOR);
  const evidence: Record<string, Evidence> = {};
  for (const { guarantee, evidence: own, impliedBy } of judged) {
    // Evidence for another promise is counted there, not twice.
    const isElsewhere = judged.some((one) => one.guarantee === impliedBy);
    evidence[guarantee] = { met: isElsewhere ? 0 : own.chances, needed };
  }
  for (const { kind, operations } of faults)
    evidence[`operations under ${kind}`] = { met: operations, needed: 1 };
  const isDoubtful = judged.some((one) => one.holds === 'unknown' && one.evidence.chances >= needed);
  if (valid === false || causes.some(({ kind }) => kind === 'unsupported')) return { valid, evidence };
  return { valid: isDoubtful || judged.length === 0 ? 'unknown' : true, evidence };
}

/** Adds up the evidence of two parts of a campaign. */
export function summedEvidence(one: EvidenceByName, other: EvidenceByName): EvidenceByName {
  const sum: Record<string, Evidence> = { ...one };
  for (const [name, { met, needed }] of Object.entries(other)) {
    const known = sum[name];
    sum[name] = { met: (known?.met ?? 0) + met, needed: Math.max(known?.needed ?? 0, needed) };
  }
  return sum;
}

/** Returns the strongest promise with enough evidence from which a guarantee follows; undefined if there is none. */
export function impliedIn(evidence: EvidenceByName, guarantee: string): string | undefined {
  const stronger = Object.entries(evidence).flatMap(([name, { met, needed }]) =>
    met >= needed && weakerThan(name).has(guarantee) ? [name] : [],
  );
  return stronger.sort((a, b) => weakerThan(b).size - weakerThan(a).size)[0];
}

/**
 * Lists the guarantees and kinds of faults with too little evidence, except guarantees implied by a promise that has
 * enough.
 */
export function thinEvidence(evidence: EvidenceByName): string[] {
  return Object.entries(evidence).flatMap(([name, { met, needed }]) =>
    met < needed && impliedIn(evidence, name) === undefined ? [name] : [],
  );
}
