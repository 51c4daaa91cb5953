import { type Checker, type Guarantee, knows } from '../api/checker.js';
import type { Plan } from '../api/plan.js';
import type { Target } from '../api/target.js';
import type { Workload } from '../api/workload.js';
import { isBuiltIn } from '../check/pipeline/registry.js';
import type { Catalog } from './catalog.js';

/** Returns the guarantees that a workload can test: those that it names, and a project's own that suit all of its operations. */
export function guaranteesShownBy(
  {
    guarantees: checks,
    optionalGuarantees = [],
    operations,
  }: Pick<Workload, 'guarantees' | 'optionalGuarantees' | 'operations'>,
  { checkers }: Pick<Catalog, 'checkers'>,
): readonly Guarantee[] {
  const others = checkers.filter(({ guarantee }) => !isBuiltIn(guarantee) && !checks.includes(guarantee));
  const able = others.filter((checker) => operations.every((f) => knows(checker, f)));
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
  const names = new Set([...guaranteesShownBy(workload, catalog), ...claimed]);
  return [...names].filter((name) => !isBuiltIn(name)).map((name) => catalog.checker(name));
}
