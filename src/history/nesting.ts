/**
 * Maximum number of nested levels of lists and maps: functions that walk through a value call themselves for each
 * level.
 */
export const MAX_LEVELS = 200;

/** Error message for a value with more levels. */
export const TOO_DEEP = `a value has more than ${MAX_LEVELS} levels of lists and maps in each other`;

/** Returns whether a value has more than `levels` nested levels of lists and maps. */
export function isTooDeep(value: unknown, levels = MAX_LEVELS): boolean {
  if (typeof value !== 'object' || value === null) return false;
  if (levels === 0) return true;
  if (Array.isArray(value)) {
    for (const item of value) if (isTooDeep(item, levels - 1)) return true;
    return false;
  }
  for (const name in value) if (isTooDeep((value as Fields)[name], levels - 1)) return true;
  return false;
}

type Fields = Readonly<Record<string, unknown>>;
