// Operational transformation (OT) of plain text, and the `type` and `erase` requests of the text workload.

import { ErrorCode, type ErrorBody } from 'splitbrain/replica';
import { errorResponse } from './replica-context.js';

/** The insertion of one character before offset `at` by node `by`, or the deletion of the character at that offset. */
export type Edit =
  | { readonly at: number; readonly letter: string; readonly by: string }
  | { readonly at: number; readonly letter?: undefined };

/** Offset of a deletion that has become a no-op because a concurrent edit deleted the same character. */
const NO_OP = -1;

const lengthChangeOf = ({ letter }: Edit): number => (letter === undefined ? -1 : 1);

/** Transforms an edit against a concurrent one at the same offset. Insertions are ordered by node name. */
function breakTie(edit: Edit, concurrent: Edit, offset: number): number {
  if (concurrent.letter === undefined) return edit.letter === undefined ? NO_OP : offset;
  return edit.letter !== undefined && edit.by < concurrent.by ? offset : offset + 1;
}

function withOffset(edit: Edit, offset: number): Edit {
  if (offset === edit.at) return edit;
  return edit.letter === undefined ? { at: offset } : { at: offset, letter: edit.letter, by: edit.by };
}

const withOffsets = (edits: readonly Edit[], offsets: readonly number[]): readonly Edit[] =>
  edits.map((edit, index) => withOffset(edit, offsets[index] as number)).filter((edit) => edit.at !== NO_OP);

/**
 * Transforms two concurrent lists of edits so that each can be applied after the other (inclusion transformation; Ellis
 * and Gibbs, "Concurrency control in groupware systems", SIGMOD 1989). The quadratic loop works on offsets only.
 */
export function transform(
  ours: readonly Edit[],
  theirs: readonly Edit[],
): readonly [ours: readonly Edit[], theirs: readonly Edit[]] {
  if (ours.length === 0 || theirs.length === 0) return [ours, theirs];
  const theirOffsets = theirs.map((edit) => edit.at);
  const theirShifts = theirs.map(lengthChangeOf);
  const ourOffsets = ours.map((edit) => {
    const shift = lengthChangeOf(edit);
    let offset = edit.at;
    for (let index = 0; index < theirs.length && offset !== NO_OP; index++) {
      const theirOffset = theirOffsets[index] as number;
      if (theirOffset > offset) theirOffsets[index] = theirOffset + shift;
      else if (theirOffset === offset) {
        const concurrent = theirs[index] as Edit;
        theirOffsets[index] = breakTie(concurrent, edit, offset);
        offset = breakTie(edit, concurrent, offset);
      } else if (theirOffset !== NO_OP) offset += theirShifts[index] as number;
    }
    return offset;
  });
  return [withOffsets(ours, ourOffsets), withOffsets(theirs, theirOffsets)];
}

/** Applies edits to a text. Like a gap buffer, it copies the text only once for each run of adjacent edits. */
export function applyEdits(text: string, edits: readonly Edit[]): string {
  let before = '';
  let after = text;
  for (const { at: offset, letter } of edits) {
    if (offset !== before.length) {
      const whole = before + after;
      before = whole.slice(0, offset);
      after = whole.slice(offset);
    }
    if (letter === undefined) after = after.slice(1);
    else before += letter;
  }
  return before + after;
}

/** The range of a text that a request replaces, and the text that it inserts or erases. */
interface Selection {
  readonly start: number;
  readonly end: number;
  readonly text: string;
}

/**
 * Resolves a `type` or `erase` request against a text. The request gives its position as a fraction of the number of
 * words, and a word includes its trailing space.
 */
export function select(text: string, f: string, value: unknown): Selection | ErrorBody {
  const { at: fraction, text: typed = '' } = value as { readonly at: number; readonly text?: string };
  const boundaries = [0];
  for (let offset = 0; offset < text.length;) {
    offset = text.indexOf(' ', offset) + 1 || text.length;
    boundaries.push(offset);
  }
  const wordCount = boundaries.length - 1;
  if (f === 'type') {
    const offset = boundaries[Math.round(fraction * wordCount)] ?? 0;
    return { start: offset, end: offset, text: typed };
  }
  const word = Math.min(wordCount - 1, Math.floor(fraction * wordCount));
  if (word < 0) return errorResponse(ErrorCode.keyDoesNotExist, 'the text is empty');
  const [start, end] = [boundaries[word] as number, boundaries[word + 1] as number];
  return { start, end, text: text.slice(start, end) };
}

/** Returns the single-character edits with which a node carries out a selection. */
export const editsOf = ({ start, end, text }: Selection, node: string): readonly Edit[] =>
  [...text].map((letter, index) => (start === end ? { at: start + index, letter, by: node } : { at: start }));
