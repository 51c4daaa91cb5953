/**
 * Returns a function that computes its result once for each object, such as the index of a history that all checkers share.
 *
 * The object itself keeps the result, in a hidden field. In a `WeakMap` it would outlive the object until V8 collects all
 * garbage, and be copied meanwhile. Only frozen objects need one.
 */
export function onceFor<Given extends object, Result>(
  compute: (given: Given) => Result,
): (given: Given) => Result {
  const field = Symbol('computed once');
  const ofFrozen = new WeakMap<Given, Result>();
  return (given) => {
    if (Object.hasOwn(given, field)) return (given as Record<symbol, Result>)[field] as Result;
    if (ofFrozen.has(given)) return ofFrozen.get(given) as Result;
    const value = compute(given);
    if (!Reflect.defineProperty(given, field, { value })) ofFrozen.set(given, value);
    return value;
  };
}
