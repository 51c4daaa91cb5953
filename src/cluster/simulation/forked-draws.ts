import { type Draws, type DrawsOf, stream } from '../../base/random.js';

/** A future of a run: its first draws are those of the run, and all later ones are others. */
export interface Fork {
  /** Seed of the run. */
  readonly seed: string;
  /** Number of draws that the future shares with the run, counted over everything that is drawn. */
  readonly shared: number;
  /** Seed of the later draws. */
  readonly otherSeed: string;
}

/**
 * Returns the draws for a simulation that repeats a run up to some draw, and then goes on with other random numbers. Up to
 * there it goes through the same events, because nothing but plan, code and draws decides them.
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
