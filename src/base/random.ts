import { hash } from 'node:crypto';
import { xoroshiro128plusFromState } from 'pure-rand/generator/xoroshiro128plus';
import type { RandomGenerator } from 'pure-rand/types/RandomGenerator';

/** Draws of random numbers. */
export interface Draws {
  /**
   * Returns a uniform number in [0, 1), a multiple of 2^-32.
   * @param decides word for what the number decides, such as `loss`; it has no influence on the number
   */
  readonly unit: (decides?: string) => number;
}

/** A stream of random numbers that does not depend on other streams of the same seed. */
export interface Stream extends Draws {
  /** Generator for libraries that take one, such as fast-check. */
  readonly generator: RandomGenerator;
}

/** Returns the draws with a label, such as `network/n1→n2`. Draws with different labels are independent. */
export type DrawsOf = (label: string) => Draws;

/**
 * Returns the stream for a seed and a label, such as `network/n1→n2`. The generator's whole state is taken from
 * `sha256(seed/label)`, because plain integer seeds that are close to each other give correlated streams.
 */
export function stream(seed: string, label: string): Stream {
  // A string with one character per byte: `createHash` takes fifteen times as long, and a run has hundreds of streams.
  const digest = hash('sha256', `${seed}/${label}`, 'binary');
  const state = [0, 4, 8, 12].map((offset) => int32At(digest, offset));
  const generator = xoroshiro128plusFromState(state);
  const unit = (): number => (generator.next() >>> 0) / 0x1_0000_0000;
  return { generator, unit };
}

/** Reads a 32-bit integer, least significant byte first. */
function int32At(bytes: string, offset: number): number {
  const byte = (at: number): number => bytes.charCodeAt(offset + at);
  return byte(0) | (byte(1) << 8) | (byte(2) << 16) | (byte(3) << 24);
}
