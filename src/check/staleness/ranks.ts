/** Returns the indexes of numbers in ascending order of the numbers; equal numbers keep their order. */
export function ranks(numbers: Float64Array): Int32Array {
  const order = Int32Array.from(numbers, (_, index) => index);
  for (let i = 1; i < numbers.length; i++) {
    if ((numbers[i] as number) < (numbers[i - 1] as number)) {
      // A difference of two equal infinities would be NaN, so numbers are compared instead.
      return order.sort((a, b) => {
        const [one, other] = [numbers[a] as number, numbers[b] as number];
        return one < other ? -1 : one > other ? 1 : a - b;
      });
    }
  }
  return order;
}

/** Returns how many of some sorted numbers are not greater than a limit. */
export function countUpTo(sorted: Float64Array, limit: number): number {
  let [low, high] = [0, sorted.length];
  while (low < high) {
    const middle = (low + high) >>> 1;
    if ((sorted[middle] as number) <= limit) low = middle + 1;
    else high = middle;
  }
  return low;
}
