/**
 * Leaves out parts as long as the rest keeps a property, first large groups, then small ones, until no single part can
 * be left out (delta debugging: Zeller and Hildebrandt, "Simplifying and isolating failure-inducing input", IEEE TSE
 * 2002). When time runs out, the best result so far is returned.
 *
 * @param guess parts that may suffice by themselves, which are tried first
 */
export function deltaDebug<Part>(
  parts: readonly Part[],
  guess: readonly Part[],
  holds: (rest: readonly Part[]) => boolean,
  isOver: () => boolean,
): readonly Part[] {
  let kept = guess.length > 0 && holds(guess) ? guess : parts;
  for (let size = Math.max(1, kept.length >> 1); ; size = Math.max(1, size >> 1)) {
    let hasShrunk = false;
    for (let start = 0; start < kept.length;) {
      if (isOver()) return kept;
      const rest = kept.filter((_, index) => index < start || index >= start + size);
      if (holds(rest)) {
        kept = rest;
        hasShrunk = true;
      } else start += size;
    }
    if (size === 1 && !hasShrunk) return kept;
  }
}
