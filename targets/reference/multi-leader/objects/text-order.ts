import type { Write } from '../write.js';

/** The name of a character: its write, and its position in what that typed, from 0. */
export type CharacterId = string;

/** A character of a text. */
export interface Character {
  readonly id: CharacterId;
  readonly letter: string;
}

/** Letters that a user types, and their position. */
export interface Typing {
  /** The leader at which this happens. */
  readonly node: string;
  readonly text: string;
  /** Number of characters before it, erased ones included. */
  readonly at: number;
}

/** The value of a write that types something. */
export interface Typed<Place = unknown> {
  readonly text: string;
  /** Place among other characters, as the order of the text understands it. */
  readonly place: Place;
}

/** A text as its writes make it. Erased characters are among the others, which may refer to them. */
export interface ArrangedText {
  readonly characters: readonly Character[];
  /** Returns the place that a write must carry, so that all leaders put what it types at the same position. */
  readonly placeOf: (typing: Typing) => unknown;
}

/** Arranges what some writes have typed. The result must not depend on the order of the writes. */
export type TextOrder = (writes: readonly Write[]) => ArrangedText;

const known = new WeakMap<Write, readonly Character[]>();

/** Returns the characters that a write typed. They are made once, because a text is arranged again with every change. */
export function charactersOf(write: Write): readonly Character[] {
  let characters = known.get(write);
  if (!characters) {
    const { origin, number, value } = write;
    characters = [...(value as Typed).text].map((letter, index) => ({
      id: `${origin} ${number} ${index}`,
      letter,
    }));
    known.set(write, characters);
  }
  return characters;
}
