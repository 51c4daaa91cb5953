/** Numbers from here on take two characters. */
const LONG = 0x8000;

/** Returns a text for small whole numbers, the same one only for the same numbers. A map finds it faster than an array. */
export function keyOf(numbers: readonly number[]): string {
  const codes: number[] = [];
  for (const number of numbers) {
    if (number >= LONG) codes.push(LONG | (number >>> 15));
    codes.push(number & (LONG - 1));
  }
  return String.fromCharCode(...codes);
}

/** Returns the numbers of a text that `keyOf` has made. */
export function numbersOf(key: string): number[] {
  const numbers: number[] = [];
  for (let i = 0; i < key.length; i++) {
    const code = key.charCodeAt(i);
    numbers.push(code < LONG ? code : ((code & (LONG - 1)) << 15) | key.charCodeAt(++i));
  }
  return numbers;
}
