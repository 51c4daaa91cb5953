/** Returns the names by which histories call the keys 0, 1, 2, … of Maelstrom's clients: `k0`, `k1`, `k2`, … */
export const numberedKeys = (plain: readonly string[]): readonly string[] =>
  plain.map((_, index) => `k${index}`);
