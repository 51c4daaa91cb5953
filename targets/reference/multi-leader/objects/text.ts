import { ErrorCode } from 'splitbrain/replica';
import { isAmong, type Write } from '../write.js';
import { fugue } from './fugue.js';
import { logoot } from './logoot.js';
import { type KindContext, type ObjectKind, refusal } from './object-kind.js';
import type { ArrangedText, Character, CharacterId, TextOrder } from './text-order.js';
import { transformedText } from './transformed-text.js';

const orders = { fugue, logoot } as const satisfies Readonly<Record<string, TextOrder>>;

/** The value of a write that erases characters. */
interface Erased {
  readonly ids: readonly CharacterId[];
}

const TYPE = 'type';

/**
 * A text that several users edit at once. `type` puts a word where a share `at` of the words is before it, and `erase`
 * takes out the word there.
 */
export function text(context: KindContext): ObjectKind {
  const { node, options, bugs } = context;
  if (options.texts === 'transformed') return transformedText(context);
  const order: TextOrder = orders[options.texts];
  const arranged = (
    held: readonly Write[],
  ): ArrangedText & { readonly erased: ReadonlySet<CharacterId> } => ({
    ...order(held.filter(({ f }) => f === TYPE)),
    erased: new Set(held.filter(({ f }) => f !== TYPE).flatMap(({ value }) => (value as Erased).ids)),
  });
  return {
    changes: [TYPE, 'erase'],
    prepare(held, f, value) {
      const { characters, erased, placeOf } = arranged(held);
      const words = wordsOf(characters, erased);
      const { at, text: typed = '' } = value as { readonly at: number; readonly text?: string };
      if (f === TYPE) {
        const before = words[Math.round(at * words.length) - 1]?.end ?? 0;
        return { value: { text: typed, place: placeOf({ node, text: typed, at: before }) }, answer: typed };
      }
      const word = words[Math.min(words.length - 1, Math.floor(at * words.length))];
      if (!word) return refusal(ErrorCode.keyDoesNotExist, 'there is no word to erase');
      const letters = characters.slice(word.start, word.end).filter(({ id }) => !erased.has(id));
      const ids = letters.map(({ id }) => id);
      return {
        value: { ids: bugs.has('partial-erase') ? ids.slice(1) : ids },
        answer: letters.map(({ letter }) => letter).join(''),
      };
    },
    take: (held, write) => (isAmong(held, write) ? held : [...held, write]),
    value(held) {
      const { characters, erased } = arranged(held);
      let shown = '';
      for (const { id, letter } of characters) if (!erased.has(id)) shown += letter;
      return shown;
    },
  };
}

/** A word with the blank after it: positions among all characters, erased ones included. */
interface Word {
  readonly start: number;
  readonly end: number;
}

function wordsOf(characters: readonly Character[], erased: ReadonlySet<CharacterId>): Word[] {
  const words: Word[] = [];
  let start = -1;
  for (let i = 0; i < characters.length; i++) {
    const { id, letter } = characters[i] as Character;
    if (erased.has(id)) continue;
    if (start < 0) start = i;
    if (letter !== ' ') continue;
    words.push({ start, end: i + 1 });
    start = -1;
  }
  return start < 0 ? words : [...words, { start, end: characters.length }];
}
