/**
 * Merges two versions of a text by what each has changed since their common base, letter by letter (diff3; Khanna, Kunal
 * and Pierce, "A formal investigation of diff3", FSTTCS 2007). Where both have changed the same place, both changes stay.
 */
export function mergeThreeWay(base: string, one: string, other: string): string {
  const [inOne, inOther] = [matches(base, one), matches(base, other)];
  let merged = '';
  let [from, fromOne, fromOther] = [0, 0, 0];
  for (let i = 0; i <= base.length; i++) {
    const [toOne, toOther] = i < base.length ? [inOne[i], inOther[i]] : [one.length, other.length];
    if (toOne === undefined || toOther === undefined) continue;
    const before = base.slice(from, i);
    merged += changed(before, one.slice(fromOne, toOne), other.slice(fromOther, toOther));
    merged += base.slice(i, i + 1);
    [from, fromOne, fromOther] = [i + 1, toOne + 1, toOther + 1];
  }
  return merged;
}

/** Returns what becomes of a part that one version, both or none have changed. */
function changed(before: string, one: string, other: string): string {
  if (one === before || one === other) return other;
  if (other === before) return one;
  return one < other ? one + other : other + one;
}

/** Returns, for each letter of a text that a longest common subsequence keeps, its position in the other text. */
function matches(text: string, other: string): readonly (number | undefined)[] {
  const width = other.length + 1;
  const lengths = new Uint32Array((text.length + 1) * width);
  const length = (a: number, b: number): number => lengths[a * width + b] ?? 0;
  for (let a = text.length - 1; a >= 0; a--) {
    for (let b = other.length - 1; b >= 0; b--) {
      lengths[a * width + b] =
        text[a] === other[b] ? length(a + 1, b + 1) + 1 : Math.max(length(a + 1, b), length(a, b + 1));
    }
  }
  const found: (number | undefined)[] = [];
  let b = 0;
  for (let a = 0; a < text.length; a++) {
    while (b < other.length && text[a] !== other[b] && length(a, b + 1) >= length(a + 1, b)) b++;
    if (b < other.length && text[a] === other[b]) found[a] = b++;
  }
  return found;
}
