/** A part of a sentence, which a terminal and a page can each format in their own way. */
export interface Part {
  readonly text: string;
  /** The operation that the text is about (`Operation.index`). */
  readonly operation?: number;
  /** `value`: data of the system under test. `strong`: text that the reader must not miss. */
  readonly tone?: 'value' | 'strong';
}

/** One or several sentences. */
export type Sentence = readonly Part[];

/** Anything that can be inserted into a sentence. */
export type Piece = string | number | Part | Sentence;

/** Builds a sentence from plain words with other pieces between them: ``say`client ${3} read ${value}` ``. */
export function say(words: TemplateStringsArray, ...pieces: readonly Piece[]): Sentence {
  return words.flatMap((text, index) => {
    const piece = pieces[index];
    const plain: Part[] = text === '' ? [] : [{ text }];
    if (piece === undefined) return plain;
    if (typeof piece === 'object') return [...plain, ...('text' in piece ? [piece] : piece)];
    return [...plain, { text: String(piece) }];
  });
}

/** Returns text of the system under test as a part of a sentence. */
export function valuePart(text: string): Part {
  return { text, tone: 'value' };
}

/** Returns text that the reader must not miss as a part of a sentence. */
export function strong(text: string): Part {
  return { text, tone: 'strong' };
}

/** Lists items: `a`, `a and b`, `a, b and c`. */
export function enumerate(items: readonly Piece[]): Sentence {
  return items.flatMap((item, index) => {
    const separator = index === 0 ? '' : index === items.length - 1 ? ' and ' : ', ';
    return say`${separator}${item}`.filter(({ text }) => text !== '');
  });
}

/** Returns a sentence as plain text. */
export function plainText(sentence: Sentence): string {
  return sentence.map(({ text }) => text).join('');
}
