import type { Guarantee } from '../api/checker.js';
import { defaultFinalRounds, type Plan } from '../api/plan.js';
import type { Claim } from '../api/verdict.js';
import type { Expected } from '../check/pipeline/evidence.js';
import type { PipelineOptions } from '../check/pipeline/pipeline.js';
import { firstFinalProcess } from './controller/client-name.js';

/** Returns what a complete run of a plan does. Conditional operations do not count, because they may rightly be skipped. */
export function expectedOf(plan: Plan): Expected {
  const { clients, keys, final = defaultFinalRounds } = plan;
  let operations = 0;
  for (const client of clients) for (const { ifFound } of client.operations) if (!ifFound) operations++;
  return {
    operations,
    firstFinalProcess: firstFinalProcess(plan),
    hasFinalReads: final.some(({ each }) => each === 'node' || keys.length > 0),
  };
}

/**
 * Adds the guarantees for which a plan's minimum availability and log patterns stand. Every workload can check them, and
 * no fault suspends them.
 * @param only the only guarantee to check; undefined for all
 */
export function withOperationalClaims(
  options: PipelineOptions,
  { minAvailability, failOnLog = [] }: Plan,
  only: Guarantee | undefined,
): PipelineOptions {
  const required = { because: 'this run requires it', required: true } as const;
  const claims: Claim[] = [
    ...(minAvailability === undefined ? [] : [{ guarantee: 'availability', minAvailability, ...required }]),
    ...(failOnLog.length === 0 ? [] : [{ guarantee: 'clean-logs', ...required }]),
  ].filter(({ guarantee }) => only === undefined || guarantee === only);
  if (claims.length === 0) return options;
  return {
    ...options,
    claims: [...claims, ...options.claims],
    guarantees: [...options.guarantees, ...claims.map(({ guarantee }) => guarantee)],
  };
}
