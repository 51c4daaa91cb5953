import { hexDigits } from '../replica/hex-digits.js';

/** Mixes two 32-bit integers (the finaliser of MurmurHash3, as a combiner). */
function mix(hash: number, word: number): number {
  let h = Math.imul(hash ^ word, 0x85ebca6b);
  h ^= h >>> 13;
  h = Math.imul(h, 0xc2b2ae35);
  return h ^ (h >>> 16);
}

/** Returns a hash of a text. */
export function wordOf(text: string): number {
  let word = text.length;
  for (let i = 0; i < text.length; i++) word = mix(word, text.charCodeAt(i));
  return word;
}

/**
 * A hash of everything that has happened so far in a run. Two runs have the same hash for as long as their events are
 * the same. It is not cryptographic: 64 bits are enough to tell runs apart.
 */
export class RollingHash {
  // These are 32-bit integers from the start, because V8 stores a field as a double once it has held a larger number.
  #low = 0x9e3779b9 | 0;
  #high = 0x7f4a7c15 | 0;
  readonly #names = new Map<string, number>();

  add(word: number): void {
    this.#low = mix(this.#low, word);
    this.#high = mix(this.#high, word ^ this.#low);
  }

  /** Adds a time in nanoseconds, which has more than 32 bits. */
  addTime(time: number): void {
    this.add(time >>> 0);
    this.add(Math.floor(time / 0x1_0000_0000));
  }

  /** Adds a short string that occurs often, such as a message's type. */
  addName(name: string): void {
    let word = this.#names.get(name);
    if (word === undefined) {
      word = wordOf(name);
      this.#names.set(name, word);
    }
    this.add(word);
  }

  /** Lower 32 bits of the present state, for the trace. */
  get word(): number {
    return this.#low;
  }

  /** Returns the hash as 16 hexadecimal digits. */
  digest(): string {
    return `${hexDigits(this.#high)}${hexDigits(this.#low)}`;
  }
}
