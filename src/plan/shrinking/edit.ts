import type { Plan } from '../../api/plan.js';

/**
 * A way to make a plan simpler. The plan may have changed since the edit was made; it returns undefined when nothing is
 * left for it to do.
 */
export type Edit = (plan: Plan) => Plan | undefined;
