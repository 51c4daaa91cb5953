import type { ZodType } from 'zod';
import type { Plan } from '../../api/plan.js';
import type { Value } from '../../history/event.js';
import { builtIn, type Catalog } from '../../run/catalog.js';

/**
 * Returns target options that fit a plan with another number of nodes, the likeliest first:
 * 1. options that equal the target's default for the old number get its default for the new one;
 * 2. all options unchanged;
 * 3. options that equal the old number of nodes get the new number.
 */
export function optionsFor(
  { target, options, nodes }: Plan,
  count: number,
  catalog: Catalog = builtIn,
): Plan['options'][] {
  const schemaFor = (nodeCount: number): ZodType => catalog.target(target).options(nodeCount);
  const [chosen, chooses] = [nodes.length, count].map(
    (nodeCount) => schemaFor(nodeCount).safeParse({}).data as Plan['options'] | undefined,
  );
  const changed = (change: (name: string, value: Value) => Value | undefined): Plan['options'] =>
    Object.fromEntries(Object.entries(options).map(([name, value]) => [name, change(name, value) ?? value]));
  const ways = [
    changed((name, value) => (chosen?.[name] === value ? chooses?.[name] : value)),
    options,
    changed((_, value) => (value === nodes.length ? count : value)),
  ];
  const fitting = ways.flatMap((way) => {
    const { success, data } = schemaFor(count).safeParse(way);
    return success ? [data as Plan['options']] : [];
  });
  return [...new Map(fitting.map((way) => [JSON.stringify(way), way])).values()];
}
