import pc from 'picocolors';
import { controlCharacter, escapeControls, unicodeEscape } from '../base/escape.js';

/** Escape sequences of the colours that this command prints. Black is included only on a coloured background, because it could hide text elsewhere. */
const ownColor = String.raw`\x1b\[(?:1|2|4|22|24|31|32|33|36|39|4[123](?:m\x1b\[30)?|49)m`;
const controls = new RegExp(`${ownColor}|${controlCharacter.source}`, 'gu');

/** The beginning of a line that rewrites itself. */
const REWRITE = '\r\x1b[2K';

/**
 * Beginnings of texts that CI systems execute as commands when they read them in a log: `::error::` (GitHub), `##[error]`
 * and `##vso[…]` (Azure), `##teamcity[…]`, sections of GitLab, and groups of Buildkite. Colours may precede them.
 */
const commands = new RegExp(
  [
    String.raw`:(?=:)(?<=^(?:\s|${ownColor})*:)`,
    String.raw`#(?=#\w*\[)`,
    String.raw`_(?=(?:start|end):)(?<=section_)`,
    String.raw`^(?:-(?=-- )|\+(?=\+\+ )|~(?=~~ )|\^(?=\^\^ ))`,
  ].join('|'),
  'gmu',
);

/** Options of `harmlessText`. */
export interface Harmless {
  /** True if colours of this command may stay. */
  readonly color: boolean;
  /** True if the text begins a line; false if it continues one. */
  readonly atLineStart: boolean;
}

/**
 * Returns a text that is safe to print, even if parts of it come from files or systems under test: it cannot move the
 * cursor, hide anything, or be a command of a CI system. Characters are escaped as in JSON, so JSON keeps its meaning.
 */
export function harmlessText(text: string, { color, atLineStart }: Harmless): string {
  const seen = text.replace(controls, (found) => {
    if (found.length < 3) return unicodeEscape(found);
    return color ? found : escapeControls(found);
  });
  // A text in the middle of a line must not match as the beginning of one.
  const before = atLineStart ? '' : 'x';
  return `${before}${seen}`.replace(commands, unicodeEscape).slice(before.length);
}

type Write = (text: string) => boolean;

const unguarded = new WeakMap<NodeJS.WriteStream, Write>();

/** Makes everything harmless that is written to a stream of this process from now on. */
export function guardOutput(stream: NodeJS.WriteStream): void {
  const write = stream.write.bind(stream) as (text: string, ...rest: unknown[]) => boolean;
  let atLineStart = true;
  unguarded.set(stream, write);
  stream.write = (chunk: string | Uint8Array, ...rest: unknown[]): boolean => {
    const text = typeof chunk === 'string' ? chunk : Buffer.from(chunk).toString();
    if (text === '') return write(text, ...rest);
    const rewrites = stream.isTTY && text.startsWith(REWRITE) ? REWRITE : '';
    const shown = harmlessText(text.slice(rewrites.length), {
      color: pc.isColorSupported,
      atLineStart: atLineStart || rewrites !== '',
    });
    atLineStart = text.endsWith('\n');
    return write(rewrites + shown, ...rest);
  };
}

/** Prints a line that a CI system shall execute as a command. */
export function writeCommand(line: string, stream: NodeJS.WriteStream = process.stdout): void {
  const write = unguarded.get(stream) ?? stream.write.bind(stream);
  write(`${escapeControls(line)}\n`);
}
