import type { Plan } from '../../api/plan.js';
import { builtIn, type Catalog } from '../../run/catalog.js';
import { claimed } from './promised.js';

/**
 * Returns the options of a plan's target with one of its tunings made smaller, if the target promises the same with them;
 * the smallest value of each tuning comes first. For example, a store that takes a snapshot after every few log entries
 * shows in a few operations what otherwise takes hundreds.
 */
export function smallerTunings(
  { target: name, options, nodes }: Plan,
  catalog: Catalog = builtIn,
): Plan['options'][] {
  const target = catalog.target(name);
  const before = claimed(target, options, nodes.length);
  return Object.entries(target.swarmOptions ?? {}).flatMap(([tuning, values]) => {
    const now = options[tuning];
    const smaller = values.filter(
      (value): value is number => typeof value === 'number' && typeof now === 'number' && value < now,
    );
    return smaller
      .sort((a, b) => a - b)
      .map((value) => ({ ...options, [tuning]: value }))
      .filter((tuned) => claimed(target, tuned, nodes.length) === before);
  });
}
