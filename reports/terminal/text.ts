import { stripVTControlCharacters } from 'node:util';
import pc from 'picocolors';
import type { Part, Sentence } from '../../src/base/sentence.js';

/** Options for output on a terminal. */
export interface TerminalOptions {
  readonly color: boolean;
  /** Maximum number of columns for text and pictures; default: 100. */
  readonly width?: number;
}

/** Colours and width of a terminal. */
export interface Terminal {
  readonly palette: Palette;
  readonly width: number;
}

const DEFAULT_WIDTH = 100;
/** Number of columns below which tables and pictures cannot be read. */
const MIN_WIDTH = 60;

/** Returns the terminal that the options describe. */
export function terminalOf({ color, width = DEFAULT_WIDTH }: TerminalOptions): Terminal {
  return { palette: pc.createColors(color), width: Math.max(MIN_WIDTH, width) };
}

/** Functions that add colours to text, or none. */
export type Palette = ReturnType<typeof pc.createColors>;

/** Returns the number of columns that a text takes, without its colour codes. */
export function widthOf(text: string): number {
  return [...stripVTControlCharacters(text)].length;
}

/** Breaks plain text into lines of at most `width` columns; longer words get lines of their own. */
export function wrap(text: string, width: number): string[] {
  return wrapWords(
    text.split(' ').map((word) => ({ word, paint: (plain: string) => plain })),
    width,
  );
}

/** Breaks a sentence into lines, and colours data and important words. */
export function colorSentence(sentence: Sentence, width: number, palette: Palette): string[] {
  const words: Word[] = [];
  let glued = false;
  for (const part of sentence) {
    const paint = paintOf(part, palette);
    for (const [index, word] of part.text.split(' ').entries()) {
      const last = words.at(-1);
      if (index === 0 && glued && last && word !== '') last.tail = (last.tail ?? '') + paint(word);
      else if (index > 0 || word !== '' || words.length === 0) words.push({ word, paint });
    }
    glued = !part.text.endsWith(' ');
  }
  return wrapWords(
    words.filter(({ word, tail }) => word !== '' || tail !== undefined),
    width,
  );
}

/** Removes needless changes of colour between neighbours of the same colour. */
function joined(line: string): string {
  return line.replaceAll('\u001b[22m \u001b[1m', ' ').replaceAll('\u001b[39m \u001b[36m', ' ');
}

function paintOf({ tone }: Part, { bold, cyan }: Palette): (text: string) => string {
  return tone === 'value' ? cyan : tone === 'strong' ? bold : (text) => text;
}

interface Word {
  readonly word: string;
  readonly paint: (text: string) => string;
  /** Text that follows without a space, already coloured. */
  tail?: string;
}

function wrapWords(words: readonly Word[], width: number): string[] {
  const lines: string[] = [];
  let line = '';
  for (const { word, paint, tail = '' } of words) {
    const painted = (word === '' ? '' : paint(word)) + tail;
    if (line !== '' && widthOf(line) + 1 + widthOf(painted) > width) {
      lines.push(line);
      line = painted;
    } else line = line === '' ? painted : `${line} ${painted}`;
  }
  if (line !== '' || lines.length === 0) lines.push(line);
  return lines.map(joined);
}

/** Prefixes every line. */
export function indent(lines: readonly string[], by: string): string[] {
  return lines.map((line) => (line === '' ? '' : by + line));
}

/** Pads cells so that columns line up. The last column is wrapped to the width, below itself. */
export function alignColumns(
  rows: readonly (readonly string[])[],
  { indent: by, width }: { readonly indent: string; readonly width: number },
): string[] {
  const columns = Math.max(0, ...rows.map((row) => row.length));
  const widths = Array.from({ length: columns }, (_, index) =>
    Math.max(0, ...rows.map((row) => widthOf(row[index] ?? ''))),
  );
  return rows.flatMap((row) => {
    const cells = row
      .slice(0, -1)
      .map((cell, index) => cell + ' '.repeat((widths[index] as number) - widthOf(cell)));
    const start = by + cells.map((cell) => `${cell}  `).join('');
    const left = widthOf(start);
    const last = row.at(-1) ?? '';
    if (left + widthOf(last) <= width) return [(start + last).trimEnd()];
    return wrapPainted(last, Math.max(24, width - left)).map((line, index) =>
      index === 0 ? (start + line).trimEnd() : ' '.repeat(left) + line,
    );
  });
}

/** Wraps a text that has one colour throughout, or none. */
function wrapPainted(text: string, width: number): string[] {
  const [, open = '', plain = text, close = ''] = colored.exec(text) ?? [];
  return wrap(plain, width).map((line) => open + line + close);
}

/** A text between two colour codes, which begin with a control character. */
const colored = /^(\p{Cc}\[[0-9;]*m)(\P{Cc}*)(\p{Cc}\[[0-9;]*m)$/u;
