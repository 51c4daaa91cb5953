/**
 * Matches characters that act on a terminal or on their neighbours instead of being visible, except line breaks and tabs.
 */
export const unseenCharacter = /(?![\n\t])[\p{Cc}\p{Cf}\p{Cs}\p{Zl}\p{Zp}]/u;

const every = new RegExp(unseenCharacter, 'gu');

/** Returns a character in the notation that JSON, EDN and people read as the same character. */
export function escapedCharacter(character: string): string {
  const units = Array.from({ length: character.length }, (_, index) => character.charCodeAt(index));
  return units.map((unit) => `\\u${unit.toString(16).padStart(4, '0')}`).join('');
}

/** Makes characters visible that would act instead, such as escape sequences. The text may have several lines. */
export function visibleText(text: string): string {
  return text.replace(every, escapedCharacter);
}
