import { charactersOf, type TextOrder, type Typed } from './text-order.js';

/** A step of a position: a number from 0 up to 1, and the leader that chose it. */
type Step = readonly [fraction: number, leader: string];

/** Position of a character. Positions are compared step by step, and one comes before all that begin with it. */
type Position = readonly Step[];

/** Minimum distance between two numbers for which another one fits between them. */
const LEAST_GAP = 1e-6;

/**
 * Each character gets a position between those of its neighbours (Weiss, Urso and Molli, "Logoot: a scalable optimistic
 * replication algorithm for collaborative editing", ICDCS 2009). All leaders show the same, but if two users type at the
 * same place, their letters are mixed.
 */
export const logoot: TextOrder = (writes) => {
  const placed = writes
    .flatMap((write) => {
      const places = (write.value as Typed<readonly Position[]>).place;
      return charactersOf(write).map((character, index) => ({
        character,
        position: places[index] as Position,
      }));
    })
    .sort((a, b) => compare(a.position, b.position) || (a.character.id < b.character.id ? -1 : 1));
  return {
    characters: placed.map(({ character }) => character),
    placeOf({ node, text, at }): readonly Position[] {
      const [lower, upper] = [placed[at - 1]?.position ?? [], placed[at]?.position];
      const letters = [...text];
      return letters.map((_, index) => between(lower, upper, (index + 1) / (letters.length + 1), node));
    },
  };
};

function compare(a: Position, b: Position): number {
  for (const [depth, [fraction, leader]] of a.entries()) {
    const other = b[depth];
    if (!other) return 1;
    if (fraction !== other[0]) return fraction - other[0];
    if (leader !== other[1]) return leader < other[1] ? -1 : 1;
  }
  return a.length - b.length;
}

/**
 * Returns a position between two others.
 * @param upper undefined for the end of the text
 * @param share of the distance, between 0 and 1
 */
function between(lower: Position, upper: Position | undefined, share: number, leader: string): Position {
  const steps: Step[] = [];
  for (let depth = 0; ; depth++) {
    const low = lower[depth];
    const high = upper?.[depth];
    const from = low?.[0] ?? 0;
    const to = high?.[0] ?? 1;
    if (to - from > LEAST_GAP) return [...steps, [from + (to - from) * share, leader]];
    const step = low ?? (high?.[0] === 0 ? high : ([0, leader] as const));
    steps.push(step);
    // Whatever begins with a smaller step comes before the upper position.
    if (high && compare([step], [high]) !== 0) upper = undefined;
  }
}
