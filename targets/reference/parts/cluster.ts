/** Returns the size of the smallest majority of `n` nodes: any two sets of this size overlap. */
export function majorityOf(n: number): number {
  return Math.floor(n / 2) + 1;
}
