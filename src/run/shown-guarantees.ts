import type { Target } from '../../targets/target.js';
import type { Workload } from '../../workloads/workload.js';
import type { Checker, Guarantee } from '../checkers/checker.js';
import { knows } from '../checkers/define-checker.js';
import { isBuiltIn } from '../checkers/registry.js';
import type { Plan } from '../plan/plan.js';
import type { Catalogue } from './catalogue.js';

/** Returns the guarantees that a workload can test: those that it names, and a project's own that suit all of its operations. */
export function guaranteesShownBy(
  { judges, onRequest = [], operations }: Pick<Workload, 'judges' | 'onRequest' | 'operations'>,
  { checkers }: Pick<Catalogue, 'checkers'>,
): readonly Guarantee[] {
  const others = checkers.filter(({ guarantee }) => !isBuiltIn(guarantee) && !judges.includes(guarantee));
  const able = others.filter((checker) => operations.every((f) => knows(checker, f)));
  return [...judges, ...onRequest, ...able.map(({ guarantee }) => guarantee)];
}

/**
 * Returns a project's own checkers that a run may need, because its workload can test or its target promises the guarantee.
 * @throws UnknownNameError if a guarantee has no checker
 */
export function ownCheckersOf(
  { options, nodes }: Pick<Plan, 'options' | 'nodes'>,
  target: Target,
  workload: Workload,
  catalogue: Catalogue,
): readonly Checker[] {
  const promised = target.promises(options, nodes.length, workload.name).map(({ guarantee }) => guarantee);
  const names = new Set([...guaranteesShownBy(workload, catalogue), ...promised]);
  return [...names].filter((name) => !isBuiltIn(name)).map((name) => catalogue.checker(name));
}
