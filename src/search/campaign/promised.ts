import type { Plan } from '../../api/plan.js';
import type { Target } from '../../api/target.js';

/**
 * Returns the guarantees that a target promises under the given options as one text, so that two sets of promises can be
 * compared.
 */
export function claimed(target: Target, options: Plan['options'], nodeCount: number): string {
  return target
    .claims(target.options(nodeCount).parse(options), nodeCount)
    .map(({ guarantee }) => guarantee)
    .join();
}
