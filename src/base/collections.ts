// Grouping and lookup by name.

/** Groups items by key, in order of first appearance. (`Map.groupBy` needs Node 21.) */
export function groupBy<T, K>(items: Iterable<T>, keyOf: (item: T) => K): Map<K, T[]> {
  const groups = new Map<K, T[]>();
  for (const item of items) {
    const key = keyOf(item);
    const group = groups.get(key);
    if (group) group.push(item);
    else groups.set(key, [item]);
  }
  return groups;
}

/** Thrown by `findNamed`. The message lists the available names. */
export class UnknownNameError extends Error {
  override readonly name = 'UnknownNameError';
}

/** With more names than this, an error lists only the closest matches. */
const MAX_LISTED_NAMES = 60;
const CLOSEST_MATCHES = 12;

function commonPrefixLength(a: string, b: string): number {
  let length = 0;
  while (length < a.length && a[length]?.toLowerCase() === b[length]?.toLowerCase()) length++;
  return length;
}

function listAlternatives(kind: string, names: readonly string[], unknown: string): string {
  const plural = kind.replace(/(?= of |$)/, 's');
  if (names.length <= MAX_LISTED_NAMES) return `Available ${plural}: ${names.join(', ') || 'none'}.`;
  const closest = names.toSorted((a, b) => commonPrefixLength(unknown, b) - commonPrefixLength(unknown, a));
  return `Closest matches among ${names.length} ${plural}: ${closest.slice(0, CLOSEST_MATCHES).join(', ')}.`;
}

/**
 * Finds an item by name.
 * @param kind singular noun for the error message, such as `target` or `preset of etcd`
 * @throws UnknownNameError if no item has that name
 */
export function findNamed<T>(
  kind: string,
  items: readonly T[],
  name: string,
  nameOf: (item: T) => string,
): T {
  const found = items.find((item) => nameOf(item) === name);
  if (found === undefined) {
    throw new UnknownNameError(
      `Unknown ${kind} "${name}". ${listAlternatives(kind, items.map(nameOf), name)}`,
    );
  }
  return found;
}

const padded = (name: string): string => name.replace(/\d+/g, (digits) => digits.padStart(20, '0'));

/**
 * Compares names in natural order, so that `n2` sorts before `n10`. Unlike `Intl.Collator`, it loads no locale data.
 */
export function compareNames(a: string, b: string): number {
  const [first, second] = [padded(a), padded(b)];
  return Number(first > second) - Number(first < second);
}

/**
 * Interns a string by using it as a property name. V8 compares interned strings by identity, which speeds up the
 * comparisons that simulations and checkers make for every operation.
 */
export const interned = (name: string): string => Object.keys({ [name]: true })[0] as string;

/** Returns the fields of an object that are not undefined, for spreading into an object with optional fields. */
export function definedFields<T extends object>(fields: T): { [K in keyof T]?: Exclude<T[K], undefined> } {
  return Object.fromEntries(Object.entries(fields).filter(([, value]) => value !== undefined)) as never;
}

/** Returns whether a parsed JSON value is an object. */
export function isRecord(value: unknown): value is Record<string, unknown> {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}

/** Returns the value of a key, inserting the result of `create` first if the key is missing. */
export function getOrInsert<K, V>(map: Map<K, V>, key: K, create: () => NoInfer<V>): V {
  let value = map.get(key);
  if (value === undefined) map.set(key, (value = create()));
  return value;
}
