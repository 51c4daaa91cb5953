/** A change of a text by one letter: it is typed before the one at a position, or that one is erased. */
export type Edit =
  | { readonly at: number; readonly letter: string; readonly by: string }
  | { readonly at: number; readonly letter?: undefined };

/** Position of an erasure that another one has done already. */
const GONE = -1;

/** Returns how far an edit moves the letters behind it. */
const shiftOf = ({ letter }: Edit): number => (letter === undefined ? -1 : 1);

/**
 * Returns the position of an edit after another one that was made at the same position. Of two letters typed there that of the
 * smaller name comes first.
 */
function afterTie(edit: Edit, other: Edit, at: number): number {
  if (other.letter === undefined) return edit.letter === undefined ? GONE : at;
  return edit.letter !== undefined && edit.by < other.by ? at : at + 1;
}

function movedTo(edit: Edit, at: number): Edit {
  if (at === edit.at) return edit;
  return edit.letter === undefined ? { at } : { at, letter: edit.letter, by: edit.by };
}

/**
 * Returns two lists of edits that were made to the same text, each as it must be after the other one. Every edit meets every other
 * one, so only their positions change until all have met (inclusion transformation; Ellis and Gibbs, "Concurrency control in
 * groupware systems", SIGMOD 1989).
 */
export function transformedLists(
  ours: readonly Edit[],
  theirs: readonly Edit[],
): readonly [ours: readonly Edit[], theirs: readonly Edit[]] {
  if (ours.length === 0 || theirs.length === 0) return [ours, theirs];
  const theirPositions = theirs.map(({ at }) => at);
  const theirShifts = theirs.map(shiftOf);
  const ourPositions = ours.map((edit) => {
    const shift = shiftOf(edit);
    let { at } = edit;
    for (let index = 0; index < theirs.length && at !== GONE; index++) {
      const otherAt = theirPositions[index] as number;
      if (otherAt > at) theirPositions[index] = otherAt + shift;
      else if (otherAt === at) {
        const other = theirs[index] as Edit;
        theirPositions[index] = afterTie(other, edit, at);
        at = afterTie(edit, other, at);
      } else if (otherAt !== GONE) at += theirShifts[index] as number;
    }
    return at;
  });
  return [allMovedTo(ours, ourPositions), allMovedTo(theirs, theirPositions)];
}

const allMovedTo = (edits: readonly Edit[], positions: readonly number[]): readonly Edit[] =>
  edits.map((edit, index) => movedTo(edit, positions[index] as number)).filter(({ at }) => at !== GONE);

/** Returns the text after some edits. The text is copied once for letters that are typed or erased in a row. */
export function edited(text: string, edits: readonly Edit[]): string {
  let before = '';
  let after = text;
  for (const { at, letter } of edits) {
    if (at !== before.length) {
      const whole = before + after;
      before = whole.slice(0, at);
      after = whole.slice(at);
    }
    if (letter === undefined) after = after.slice(1);
    else before += letter;
  }
  return before + after;
}

/** A word of a text, with the blank after it. */
interface Word {
  readonly start: number;
  readonly end: number;
}

/** Returns the words of a text. */
export function wordsIn(text: string): readonly Word[] {
  const words: Word[] = [];
  for (let start = 0; start < text.length;) {
    const end = text.indexOf(' ', start) + 1 || text.length;
    words.push({ start, end });
    start = end;
  }
  return words;
}

/** Returns the position before which a share `at` of the words of a text stands. */
export function placeIn(text: string, at: number): number {
  const words = wordsIn(text);
  return words[Math.round(at * words.length) - 1]?.end ?? 0;
}

/** Returns the word at a share `at` of a text; undefined if there is none. */
export function wordAt(text: string, at: number): Word | undefined {
  const words = wordsIn(text);
  return words[Math.min(words.length - 1, Math.floor(at * words.length))];
}

/** Returns the edits of a client's request to type a text or to erase a word; undefined if there is none to erase. */
export function editsOf(
  text: string,
  { f, value, by }: { readonly f: string; readonly value: unknown; readonly by: string },
): { readonly edits: readonly Edit[]; readonly answer: string } | undefined {
  const { at, text: typed = '' } = value as { readonly at: number; readonly text?: string };
  if (f === 'type') {
    const place = placeIn(text, at);
    return { edits: [...typed].map((letter, index) => ({ at: place + index, letter, by })), answer: typed };
  }
  const word = wordAt(text, at);
  if (!word) return undefined;
  const answer = text.slice(word.start, word.end);
  // Each erased letter lets the next one take its place.
  return { edits: [...answer].map(() => ({ at: word.start })), answer };
}
