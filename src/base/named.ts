/** Thrown if a name is unknown. The message lists all names, or the nearest ones of many. */
export class UnknownNameError extends Error {
  override readonly name = 'UnknownNameError';
}

/** Maximum number of names in a message, and number of those shown where there are more. */
const MAX_NAMES = 60;
const NEAREST = 12;

/** Returns how many letters two names have in common at their beginning. */
function sharedLetters(one: string, other: string): number {
  let shared = 0;
  while (shared < one.length && one[shared]?.toLowerCase() === other[shared]?.toLowerCase()) shared++;
  return shared;
}

/** Lists all names, or of many those that begin most like an unknown one. */
function listed(names: readonly string[], unknown: string): string {
  if (names.length <= MAX_NAMES) return `There are: ${names.join(', ')}.`;
  const nearest = [...names].sort((a, b) => sharedLetters(unknown, b) - sharedLetters(unknown, a));
  return `The nearest of ${names.length} are: ${nearest.slice(0, NEAREST).join(', ')}.`;
}

/**
 * Finds a thing by its name.
 * @param kind the kind of thing, in the singular: `target`
 * @throws UnknownNameError that lists all names, or the nearest ones of many
 */
export function findNamed<T>(
  kind: string,
  things: readonly T[],
  name: string,
  nameOf: (thing: T) => string,
): T {
  const found = things.find((thing) => nameOf(thing) === name);
  if (found === undefined) {
    throw new UnknownNameError(`There is no ${kind} "${name}". ${listed(things.map(nameOf), name)}`);
  }
  return found;
}
