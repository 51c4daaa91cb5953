import { homedir } from 'node:os';

const escapedInQuotes = '"\\$`';

/**
 * Splits a command into words as a shell does: at spaces, but not within quotes or after a backslash. `~/` at the
 * beginning of a word stands for the home folder. Nothing else has a special meaning.
 * @throws Error if there is no word, or a quote has no end
 */
export function commandWords(command: string): string[] {
  const words: string[] = [];
  let word: string | undefined;
  let quote = '';
  for (let i = 0; i < command.length; i++) {
    const character = command.charAt(i);
    const next = command.charAt(i + 1);
    if (quote === '' && /\s/.test(character)) {
      if (word !== undefined) words.push(word);
      word = undefined;
    } else if (character === quote) quote = '';
    else if (quote === '' && (character === '"' || character === "'")) {
      quote = character;
      word ??= '';
    } else if (
      character === '\\' &&
      (quote === '' ? next !== '' : quote === '"' && escapedInQuotes.includes(next))
    ) {
      word = (word ?? '') + next;
      i++;
    } else if (character === '~' && quote === '' && word === undefined && next === '/') word = homedir();
    else word = (word ?? '') + character;
  }
  if (quote !== '') throw new Error(`The quote ${quote} has no end in: ${command}`);
  if (word !== undefined) words.push(word);
  if (words.length === 0) throw new Error('It is empty: name a program, such as "python3 node.py".');
  return words;
}
