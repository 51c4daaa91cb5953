// Rich text for explanations, which the terminal and the HTML report each render in their own way.

/** A span of text with optional markup. */
export interface Part {
  readonly text: string;
  /** `Operation.index` of the operation that the text refers to. */
  readonly operation?: number;
  /** `value` marks data from the system under test, and `strong` marks emphasis. */
  readonly tone?: 'value' | 'strong';
}

/** One or more sentences. */
export type Sentence = readonly Part[];

/** A value that can be interpolated into a sentence. */
export type Piece = string | number | Part | Sentence;

/** Template tag that builds a sentence: ``say`client ${3} read ${value}` ``. */
export function say(literals: TemplateStringsArray, ...pieces: readonly Piece[]): Sentence {
  return literals.flatMap((text, index) => {
    const piece = pieces[index];
    const plain: Part[] = text === '' ? [] : [{ text }];
    if (piece === undefined) return plain;
    if (typeof piece === 'object') return [...plain, ...('text' in piece ? [piece] : piece)];
    return [...plain, { text: String(piece) }];
  });
}

/** Marks text as data from the system under test. */
export function valuePart(text: string): Part {
  return { text, tone: 'value' };
}

/** Marks text as emphasized. */
export function strong(text: string): Part {
  return { text, tone: 'strong' };
}

/** Joins items into an English list: `a`, `a and b`, `a, b and c`. */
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
