// Sanitizes everything that the CLI prints. Histories, logs and plans are untrusted, so their text must not be able
// to control the terminal or issue commands to a CI system that reads the log.

import pc from 'picocolors';
import { controlCharacter, escapeControls, unicodeEscape } from '../base/escape.js';

/**
 * The color sequences that the CLI itself prints. Black is allowed only on a colored background, where it cannot hide
 * text.
 */
const allowedColor = String.raw`\x1b\[(?:1|2|4|22|24|31|32|33|36|39|4[123](?:m\x1b\[30)?|49)m`;
const controls = new RegExp(`${allowedColor}|${controlCharacter.source}`, 'gu');

/** The prefix of a status line that overwrites the previous one. */
const REWRITE = '\r\x1b[2K';

/**
 * Prefixes that CI systems execute as commands when they appear in a log: `::error::` (GitHub), `##[error]` and
 * `##vso[…]` (Azure), `##teamcity[…]`, GitLab sections and Buildkite groups. Color sequences may precede them.
 */
const commands = new RegExp(
  [
    String.raw`:(?=:)(?<=^(?:\s|${allowedColor})*:)`,
    String.raw`#(?=#\w*\[)`,
    String.raw`_(?=(?:start|end):)(?<=section_)`,
    String.raw`^(?:-(?=-- )|\+(?=\+\+ )|~(?=~~ )|\^(?=\^\^ ))`,
  ].join('|'),
  'gmu',
);

/** The options of `sanitize`. */
export interface SanitizeOptions {
  /** True to preserve the CLI's own colors. */
  readonly color: boolean;
  /** True if the text starts a line, false if it continues one. */
  readonly atLineStart: boolean;
}

/**
 * Returns text that is safe to print: it cannot move the cursor, hide anything, or act as a CI command. Characters
 * are escaped as in JSON, so JSON output stays valid.
 */
export function sanitize(text: string, { color, atLineStart }: SanitizeOptions): string {
  const visible = text.replace(controls, (found) => {
    if (found.length < 3) return unicodeEscape(found);
    return color ? found : escapeControls(found);
  });
  // Text in the middle of a line must not match patterns that are anchored to its start.
  const before = atLineStart ? '' : 'x';
  return `${before}${visible}`.replace(commands, unicodeEscape).slice(before.length);
}

type Write = (text: string) => boolean;

const unguarded = new WeakMap<NodeJS.WriteStream, Write>();

/** Sanitizes everything that is written to the stream from now on. */
export function guardOutput(stream: NodeJS.WriteStream): void {
  const write = stream.write.bind(stream) as (text: string, ...rest: unknown[]) => boolean;
  let atLineStart = true;
  unguarded.set(stream, write);
  stream.write = (chunk: string | Uint8Array, ...rest: unknown[]): boolean => {
    const text = typeof chunk === 'string' ? chunk : Buffer.from(chunk).toString();
    if (text === '') return write(text, ...rest);
    const rewrites = stream.isTTY && text.startsWith(REWRITE) ? REWRITE : '';
    const shown = sanitize(text.slice(rewrites.length), {
      color: pc.isColorSupported,
      atLineStart: atLineStart || rewrites !== '',
    });
    atLineStart = text.endsWith('\n');
    return write(rewrites + shown, ...rest);
  };
}

/** Prints a line unsanitized, so that the CI system executes it as a command. */
export function writeCommand(line: string, stream: NodeJS.WriteStream = process.stdout): void {
  const write = unguarded.get(stream) ?? stream.write.bind(stream);
  write(`${escapeControls(line)}\n`);
}
