// Seeded random streams. Each part of a run draws from its own stream, so a change in one part does not shift the
// others.

import { hash } from 'node:crypto';
import { xoroshiro128plusFromState } from 'pure-rand/generator/xoroshiro128plus';
import type { RandomGenerator } from 'pure-rand/types/RandomGenerator';

/** A source of random numbers. */
export interface Draws {
  /**
   * Returns a uniform number in [0, 1) with 32 bits of precision.
   * @param purpose what the number decides, such as `loss`; used only for tracing
   */
  readonly unit: (purpose?: string) => number;
}

/** A random stream that is independent of the other streams of its seed. */
export interface Stream extends Draws {
  /** The underlying generator, for libraries such as fast-check. */
  readonly generator: RandomGenerator;
}

/** Returns the random source with a label such as `network/n1→n2`. Different labels give independent sources. */
export type DrawsOf = (label: string) => Draws;

/**
 * Returns the stream for a seed and a label. The generator's entire state comes from `sha256(seed/label)`, because
 * nearby integer seeds produce correlated streams.
 */
export function stream(seed: string, label: string): Stream {
  // `createHash` is 15 times slower than this one-shot call, and a run has hundreds of streams.
  const digest = hash('sha256', `${seed}/${label}`, 'binary');
  const state = [0, 4, 8, 12].map((offset) => int32At(digest, offset));
  const generator = xoroshiro128plusFromState(state);
  const unit = (): number => (generator.next() >>> 0) / 0x1_0000_0000;
  return { generator, unit };
}

/** Reads a little-endian 32-bit integer from a binary string. */
function int32At(bytes: string, offset: number): number {
  const byte = (index: number): number => bytes.charCodeAt(offset + index);
  return byte(0) | (byte(1) << 8) | (byte(2) << 16) | (byte(3) << 24);
}

/** An alternative continuation of a run, which shares a prefix of its random draws. */
export interface Fork {
  /** The run's seed. */
  readonly seed: string;
  /** The length of the shared prefix, counted across all streams. */
  readonly shared: number;
  /** The seed of the later draws. */
  readonly otherSeed: string;
}

/**
 * Returns random sources that replay a run up to the fork point and then diverge. The events before that point are
 * identical, because they depend only on the plan, the code and the draws.
 */
export function forkedDraws({ seed, shared, otherSeed }: Fork): DrawsOf {
  let drawn = 0;
  return (label) => {
    const first = stream(seed, label);
    let later: Draws | undefined;
    return {
      unit() {
        if (drawn++ < shared) return first.unit();
        later ??= stream(otherSeed, label);
        return later.unit();
      },
    };
  };
}
