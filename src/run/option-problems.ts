import { z } from 'zod';

type Property = z.core.JSONSchema.JSONSchema;

/** Kinds of zod's issues that a value has if it is not of the expected type or range. */
const mismatches: ReadonlySet<string> = new Set([
  'invalid_type',
  'invalid_value',
  'invalid_union',
  'too_small',
  'too_big',
]);

/**
 * Returns a line for each thing that is wrong with the options of a target or the knobs of a workload: what was expected,
 * and what came. Messages that the schema has of its own are kept.
 */
export function optionProblems(schema: z.ZodType, given: unknown): string[] {
  const { properties = {} } = z.toJSONSchema(schema, { io: 'input' });
  const { error } = schema.safeParse(given, {
    error(issue) {
      const [name, ...within] = issue.path ?? [];
      if (name === undefined && issue.code === 'unrecognized_keys') {
        const unknown = anyOf(issue.keys.map((key) => JSON.stringify(key)));
        return `There is no ${unknown}. There are: ${Object.keys(properties).join(', ') || 'none'}.`;
      }
      if (name === undefined || within.length > 0 || !mismatches.has(issue.code)) return undefined;
      const expected = expectedOf(properties[String(name)]);
      return expected && `expected ${expected}, but got ${JSON.stringify(issue.input) ?? 'nothing'}.`;
    },
  });
  // Further issues of an option mostly follow from its first.
  const first = error?.issues.filter(
    ({ path }, index, all) =>
      path.length === 0 || all.findIndex((one) => one.path.join() === path.join()) === index,
  );
  return [
    ...new Set(
      first?.map(({ path, message }) => (path.length === 0 ? message : `${path.join('.')}: ${message}`)),
    ),
  ];
}

/** Describes the values that an option takes; undefined for those that a few words cannot describe, such as lists. */
function expectedOf(property: Property | boolean | undefined): string | undefined {
  if (typeof property !== 'object') return undefined;
  if (property.enum) return anyOf(property.enum.map(String));
  if (property.const !== undefined) return String(property.const);
  if (property.anyOf) {
    const each = property.anyOf.map(expectedOf);
    return each.every((one) => one !== undefined) ? anyOf(each) : undefined;
  }
  switch (property.type) {
    case 'integer':
      return `a whole number${rangeOf(property)}`;
    case 'number':
      return `a number${rangeOf(property)}`;
    case 'boolean':
      return 'true or false';
    case 'null':
      return 'null';
    case 'string':
      return property.minLength === undefined && property.maxLength === undefined ? 'a text' : undefined;
    default:
      return undefined;
  }
}

/** Describes the bounds of a number, after a blank; empty if it has none. */
function rangeOf({ minimum, maximum, exclusiveMinimum, exclusiveMaximum }: Property): string {
  // Whole numbers without bounds get those of the safe integers from zod.
  const isBound = (bound: unknown): bound is number =>
    typeof bound === 'number' && Math.abs(bound) < Number.MAX_SAFE_INTEGER;
  if (isBound(minimum) && isBound(maximum)) return ` from ${minimum} to ${maximum}`;
  return [
    isBound(minimum) && ` of at least ${minimum}`,
    isBound(exclusiveMinimum) && ` above ${exclusiveMinimum}`,
    isBound(maximum) && ` of at most ${maximum}`,
    isBound(exclusiveMaximum) && ` below ${exclusiveMaximum}`,
  ]
    .filter((words) => words !== false)
    .join(' and');
}

/** Joins alternatives: `a, b or c`. */
const anyOf = (words: readonly string[]): string =>
  new Intl.ListFormat('en-GB', { type: 'disjunction' }).format(words);
