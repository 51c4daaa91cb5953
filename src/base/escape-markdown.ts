import { visibleText } from './visible-text.js';

/** Escapes characters that have a meaning in Markdown. */
export function escapeMarkdown(text: string): string {
  return visibleText(text.replace(/[\r\n]+/g, ' ')).replace(
    /[\\`*_[\]#@|<>~&]/g,
    (character) => `&#${character.charCodeAt(0)};`,
  );
}

/** Returns a code block whose fence is longer than any in its content. */
export function fenced(text: string): string {
  const longest = Math.max(0, ...[...text.matchAll(/`+/g)].map(([ticks]) => ticks.length));
  const fence = '`'.repeat(Math.max(3, longest + 1));
  return `${fence}\n${visibleText(text)}\n${fence}`;
}
