/**
 * Memoizes a function of one object, such as the index of a history that all checkers share.
 *
 * The result is stored in a hidden property of the object. In a `WeakMap` it would outlive the object until the next
 * full garbage collection, and be copied by every minor one. Only frozen objects use a `WeakMap`.
 */
export function memoize<Input extends object, Result>(
  compute: (input: Input) => Result,
): (input: Input) => Result {
  const field = Symbol('memoized');
  const frozenResults = new WeakMap<Input, Result>();
  return (input) => {
    if (Object.hasOwn(input, field)) return (input as Record<symbol, Result>)[field] as Result;
    if (frozenResults.has(input)) return frozenResults.get(input) as Result;
    const value = compute(input);
    if (!Reflect.defineProperty(input, field, { value })) frozenResults.set(input, value);
    return value;
  };
}
