const byBytes = Array.from({ length: 256 }, (_, byte) => byte.toString(16).padStart(2, '0'));

/** Formats a 32-bit word as 8 hexadecimal digits. `toString(16)` takes several times as long. */
export function hexDigits(word: number): string {
  const [a, b, c, d] = [word >>> 24, (word >>> 16) & 0xff, (word >>> 8) & 0xff, word & 0xff];
  return `${byBytes[a]}${byBytes[b]}${byBytes[c]}${byBytes[d]}`;
}
