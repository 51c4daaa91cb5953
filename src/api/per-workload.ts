import type { Claim } from './verdict.js';

/**
 * Turns a list of claims about several data types into claims per workload: each applies only to the workloads that can
 * check it under its own name. Without this, a claim that the workload cannot check makes the run unknown.
 */
export function perWorkload<Arguments extends unknown[]>(
  claims: (...given: Arguments) => readonly Claim[],
): (...given: Arguments) => readonly Claim[] {
  return (...given) => claims(...given).map((claim) => ({ ...claim, ifCheckable: true }));
}
