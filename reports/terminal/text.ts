// Text layout for the terminal: display width, word wrapping, colors and tables. Every function works on arrays of lines,
// and no line exceeds the terminal's width unless it contains a longer word or a command that must stay copyable.
//
// Read run.ts and anomaly.ts next, which print the verdict of a run. The other files each print one kind of result.

import { stripVTControlCharacters } from 'node:util';
import { eastAsianWidth } from 'get-east-asian-width';
import pc from 'picocolors';
import type { Sentence } from '../../src/base/sentence.js';
import { present } from '../model/phrases.js';
import type { Tone } from '../model/verdict.js';

/** Options for terminal output. */
export interface TerminalOptions {
  readonly color: boolean;
  /** Maximum number of columns. Default: 100. */
  readonly width?: number;
}

/** Functions that color text, or leave it unchanged if colors are off. */
export type Palette = ReturnType<typeof pc.createColors>;

type Paint = (text: string) => string;

const DEFAULT_WIDTH = 100;
/** Number of columns below which tables and diagrams become unreadable. */
const MIN_WIDTH = 60;
const INDENT = '  ';

const PRINTABLE_ASCII = /^[ -~]*$/;
const ZERO_WIDTH = /[\p{Mn}\p{Me}\p{Cf}]/gu;
/** Matches a text that has the same color throughout. */
const COLORED = /^(\p{Cc}\[[0-9;]*m)(\P{Cc}*)(\p{Cc}\[[0-9;]*m)$/u;

/** Lays out the indented body of a section within the width of a terminal. */
export class Terminal {
  readonly palette: Palette;
  readonly width: number;

  constructor({ color, width = DEFAULT_WIDTH }: TerminalOptions) {
    this.palette = pc.createColors(color);
    this.width = Math.max(MIN_WIDTH, width);
  }

  /** Wraps each text as a paragraph, skipping those that a condition left out. */
  paragraphs(texts: readonly (string | false | undefined)[], paint: Paint = String): string[] {
    return present(texts).flatMap((text) => indent(wrap(text, this.width - 4).map((line) => paint(line))));
  }

  /** Wraps a sentence and highlights its values and key phrases. */
  sentence(sentence: Sentence, margin = INDENT): string[] {
    const { cyan, bold } = this.palette;
    const paints = { value: cyan, strong: bold };
    // Each word is colored separately, so that no color spans a line break.
    const colored = sentence.map(({ text, tone }) =>
      text.replace(/[^ ]+/g, (word) => (tone ? paints[tone](word) : word)),
    );
    const lines = wrap(colored.join('').replace(/ +/g, ' ').trim(), this.width - margin.length - 2).map(
      (line) => line.replaceAll('\u001b[22m \u001b[1m', ' ').replaceAll('\u001b[39m \u001b[36m', ' '),
    );
    return indent(lines, margin);
  }

  /** Aligns rows in columns. */
  table(rows: readonly (readonly string[])[], margin = INDENT): string[] {
    return alignColumns(rows, { indent: margin, width: this.width });
  }

  /** Puts a heading above the given lines. Returns nothing if there are no lines. */
  section(heading: string, lines: readonly string[]): string[] {
    return lines.length === 0 ? [] : [this.palette.bold(heading), ...lines];
  }

  /** Returns the colored symbol for a tone. */
  symbol(tone: Tone): string {
    return this.paint(tone, { passed: '✓', failed: '✗', unknown: '?', observed: '•' }[tone]);
  }

  /** Colors a text by its tone. */
  paint(tone: Tone, text: string): string {
    const { green, red, yellow } = this.palette;
    return { passed: green, failed: red, unknown: yellow, observed: yellow }[tone](text);
  }

  /** Prints a verdict's label on a colored background, followed by its headline. */
  banner(tone: Tone, label: string, headline: string): string[] {
    const { bgGreen, bgRed, bgYellow, black, bold } = this.palette;
    const background = { passed: bgGreen, failed: bgRed, unknown: bgYellow, observed: bgYellow }[tone];
    const margin = label.length + 4;
    const [first, ...rest] = wrap(headline, this.width - margin).map(bold);
    return [`${background(black(bold(` ${label} `)))}  ${first}`, ...indent(rest, ' '.repeat(margin))];
  }
}

/** Joins blocks of lines with blank lines between them, skipping empty blocks. */
export function joinBlocks(blocks: readonly (readonly string[])[]): string {
  return present(blocks.map((lines) => lines.join('\n'))).join('\n\n');
}

/** Returns the number of columns that a text occupies. East Asian characters and emoji occupy two. */
export function widthOf(text: string): number {
  if (PRINTABLE_ASCII.test(text)) return text.length;
  let width = 0;
  for (const character of stripVTControlCharacters(text).replace(ZERO_WIDTH, '')) {
    width += eastAsianWidth(character.codePointAt(0) as number);
  }
  return width;
}

/** Breaks a text into lines of at most `width` columns. A longer word gets a line to itself. */
export function wrap(text: string, width: number): string[] {
  const lines: string[] = [];
  let line = '';
  for (const word of text.split(' ')) {
    const extended = line === '' ? word : `${line} ${word}`;
    if (line !== '' && widthOf(extended) > width) {
      lines.push(line);
      line = word;
    } else line = extended;
  }
  return line === '' && lines.length > 0 ? lines : [...lines, line];
}

/** Indents every nonempty line. */
export function indent(lines: readonly string[], margin = INDENT): string[] {
  return lines.map((line) => line && margin + line);
}

/** Pads a text with spaces to a display width. */
export const pad = (text: string, width: number): string =>
  text + ' '.repeat(Math.max(0, width - widthOf(text)));

/** Pads cells so that their columns line up. The last column wraps within itself. */
export function alignColumns(
  rows: readonly (readonly string[])[],
  { indent: margin, width }: { readonly indent: string; readonly width: number },
): string[] {
  const columns = Math.max(0, ...rows.map((row) => row.length));
  const widths = Array.from({ length: columns }, (_, column) =>
    Math.max(0, ...rows.map((row) => widthOf(row[column] ?? ''))),
  );
  return rows.flatMap((row) => {
    const cells = row.slice(0, -1).map((cell, column) => pad(cell, (widths[column] as number) + 2));
    const start = margin + cells.join('');
    const offset = widthOf(start);
    const last = row.at(-1) ?? '';
    if (offset + widthOf(last) <= width) return (start + last).trimEnd();
    const [, open = '', plain = last, close = ''] = COLORED.exec(last) ?? [];
    return wrap(plain, Math.max(24, width - offset)).map((line, index) =>
      ((index === 0 ? start : ' '.repeat(offset)) + open + line + close).trimEnd(),
    );
  });
}
