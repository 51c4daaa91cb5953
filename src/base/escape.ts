// Escaping of untrusted text, such as values and errors from the system under test, for terminals, Markdown, XML and
// shells.

/** Matches control and format characters, except for newlines and tabs. */
export const controlCharacter = /(?![\n\t])[\p{Cc}\p{Cf}\p{Cs}\p{Zl}\p{Zp}]/u;

const controlCharacters = new RegExp(controlCharacter, 'gu');

/** Returns the `\uXXXX` escape sequence of a character, which is valid in both JSON and EDN. */
export function unicodeEscape(character: string): string {
  const units = Array.from({ length: character.length }, (_, index) => character.charCodeAt(index));
  return units.map((unit) => `\\u${unit.toString(16).padStart(4, '0')}`).join('');
}

/** Escapes control characters, such as those of terminal escape sequences. Newlines and tabs are preserved. */
export function escapeControls(text: string): string {
  return text.replace(controlCharacters, unicodeEscape);
}

/**
 * Matches characters that are invisible or affect adjacent text: controls, bidirectional marks, unassigned code
 * points, lone surrogates and unusual spaces.
 */
const invisibleCharacter = /[\p{C}\p{Zl}\p{Zp}\p{DI}\u2800]|(?! )\p{Zs}/u;

const combiningMark = /\p{M}/u;

/** Maximum number of consecutive combining marks that are printed unescaped. */
const MAX_MARKS = 2;

const shortEscapes: { readonly [character: string]: string } = { '\n': '\\n', '\r': '\\r', '\t': '\\t' };

function escapeCodePoint(character: string): string {
  const code = character.codePointAt(0) as number;
  return (
    shortEscapes[character] ??
    (code > 0xffff ? `\\u{${code.toString(16)}}` : `\\u${code.toString(16).padStart(4, '0')}`)
  );
}

/** Escapes the longest prefix of `text` that fits in `length` characters. */
function escapePrefix(text: string, length: number, quoted: boolean): { shown: string; whole: boolean } {
  let shown = '';
  let marks = MAX_MARKS;
  // The slice bounds the work for very long strings.
  for (const character of text.slice(0, length * 2 + 2)) {
    marks = combiningMark.test(character) ? marks + 1 : 0;
    let escaped = character;
    if (invisibleCharacter.test(character) || marks > MAX_MARKS) escaped = escapeCodePoint(character);
    else if (quoted && (character === '"' || character === '\\')) escaped = `\\${character}`;
    if (shown.length + escaped.length > length) return { shown, whole: false };
    shown += escaped;
  }
  return { shown, whole: text.length <= length * 2 + 2 };
}

/**
 * Formats text from the system under test, such as an error, as one truncated line with invisible characters escaped.
 * @param length approximate number of characters to keep
 */
export function showText(text: string, length = 160): string {
  const { shown, whole } = escapePrefix(text, length, false);
  return whole ? shown : `${shown}…${lengthNote(text)}`;
}

/** Returns the first `length` characters of a string without splitting a surrogate pair. */
export function truncate(text: string, length: number): string {
  return text.length <= length ? text : [...text.slice(0, length * 2)].slice(0, length).join('');
}

/** Returns a note with the original length of a truncated string, if it is long. */
function lengthNote(text: string): string {
  return text.length < 200 ? '' : ` (${text.length.toLocaleString('en')} characters)`;
}

/** Like `showText`, but formats the text as a string literal in double quotes. */
export function showString(text: string, length: number): string {
  const { shown, whole } = escapePrefix(text, length, true);
  return whole ? `"${shown}"` : `"${shown}…"${lengthNote(text)}`;
}

/** Formats the name of a key, node or field, quoting it unless it is a simple identifier. */
export function showName(name: string, length = 32): string {
  const plain = name.length <= length && /^[\p{L}\p{N}_][\p{L}\p{N}_.:@/+-]*$/u.test(name);
  return plain ? name : showString(name, length);
}

/** Escapes Markdown syntax and replaces line breaks with spaces. */
export function escapeMarkdown(text: string): string {
  return escapeControls(text.replace(/[\r\n]+/g, ' ')).replace(
    /[\\`*_[\]#@|<>~&]/g,
    (character) => `&#${character.charCodeAt(0)};`,
  );
}

/** Returns a Markdown code block whose fence is longer than any run of backticks in its content. */
export function codeBlock(text: string): string {
  const longest = Math.max(0, ...[...text.matchAll(/`+/g)].map(([ticks]) => ticks.length));
  const fence = '`'.repeat(Math.max(3, longest + 1));
  return `${fence}\n${escapeControls(text)}\n${fence}`;
}

const xmlEntities: { readonly [character: string]: string } = {
  '&': '&amp;',
  '<': '&lt;',
  '>': '&gt;',
  '"': '&quot;',
  "'": '&apos;',
};

/**
 * Escapes text for XML content and attributes. Control characters are escaped, and characters that XML 1.0 does not
 * allow become `�`.
 */
export function escapeXml(text: string): string {
  return escapeControls(text)
    .replace(/[^\t\n\r\u0020-\ud7ff\ue000-\ufffd\u{10000}-\u{10ffff}]/gu, '\ufffd')
    .replace(/[&<>"']/g, (character) => xmlEntities[character] as string);
}

/** Quotes an argument for a POSIX shell, if necessary. */
export function shellQuote(word: string): string {
  if (/^[\w@%+=:,./-]+$/.test(word)) return word;
  if (word.includes("'") && !/["$`\\!]/.test(word)) return `"${word}"`;
  return `'${word.replaceAll("'", `'\\''`)}'`;
}
