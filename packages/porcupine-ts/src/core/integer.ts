// Exact integer arithmetic that uses `bigint` only where necessary.

/** An integer of any size. It is a `bigint` only if it is outside the safe range of a double. */
export type Integer = number | bigint;

/** Returns whether a value is an exactly represented integer. */
export const isInteger = (value: unknown): value is Integer =>
  typeof value === 'bigint' || Number.isSafeInteger(value);

/** Returns the exact sum of two integers. Fractions are added as doubles. */
export function addExact(a: Integer, b: Integer): Integer {
  if (typeof a === 'number' && typeof b === 'number') {
    const sum = a + b;
    if (Math.abs(sum) <= Number.MAX_SAFE_INTEGER) return sum;
  }
  if ([a, b].some((operand) => typeof operand === 'number' && !Number.isInteger(operand)))
    return Number(a) + Number(b);
  const sum = BigInt(a) + BigInt(b);
  const number = Number(sum);
  return Number.isSafeInteger(number) ? number : sum;
}
