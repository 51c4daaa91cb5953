// Copies a server's output to its log, at a bounded cost however much it writes. The container agent also uses this file,
// so it must not import packages.

import type { Readable } from 'node:stream';
import { formatOmittedLines } from '../../api/node-log.js';

/** A token bucket limits each log: it may grow by this many bytes at once, and refills at a fixed rate. */
const BURST_BYTES = 8_000_000;
const REFILL_BYTES_PER_MS = 1_000;
/** The rest of a longer line is dropped. */
const MAX_LINE_BYTES = 64_000;
const NEWLINE = 10;

function countLines(chunk: Buffer): number {
  let count = 0;
  for (let index = chunk.indexOf(NEWLINE); index !== -1; index = chunk.indexOf(NEWLINE, index + 1)) count++;
  return count;
}

/** One stream of a process. It works on whole chunks, because a call for each line would not keep up with a flood. */
class OutputCopier {
  readonly #write: (bytes: Buffer) => void;
  readonly #startedAt = performance.now();
  #budget = BURST_BYTES;
  #refilledAt = this.#startedAt;
  /** The unterminated last line. Latin-1 maps bytes to characters one to one, so any encoding passes through. */
  #partial = '';
  /** Whether the rest of the current line is being dropped. */
  #isSkipping = false;
  #omittedLines = 0;

  constructor(write: (bytes: Buffer) => void) {
    this.#write = write;
  }

  add(chunk: Buffer): void {
    const now = performance.now();
    this.#budget = Math.min(BURST_BYTES, this.#budget + (now - this.#refilledAt) * REFILL_BYTES_PER_MS);
    this.#refilledAt = now;
    if (this.#budget <= 0) {
      this.#omittedLines += countLines(chunk);
      this.#partial = '';
      this.#isSkipping = chunk.at(-1) !== NEWLINE;
      return;
    }
    const start = this.#isSkipping ? chunk.indexOf(NEWLINE) + 1 : 0;
    if (this.#isSkipping && start === 0) return;
    if (this.#isSkipping) this.#omittedLines++;
    this.#isSkipping = false;
    const text = this.#partial + chunk.toString('latin1', start);
    const end = text.lastIndexOf('\n');
    this.#partial = text.slice(end + 1);
    if (end !== -1) this.#writeLines(text.slice(0, end));
    if (this.#partial.length <= MAX_LINE_BYTES) return;
    this.#writeLines(this.#partial.slice(0, MAX_LINE_BYTES));
    this.#partial = '';
    this.#isSkipping = true;
  }

  end(): void {
    if (this.#isSkipping) this.#omittedLines++;
    this.#noteOmissions();
    if (this.#partial !== '') this.#writeLines(this.#partial);
  }

  #noteOmissions(): void {
    if (this.#omittedLines > 0) this.#write(Buffer.from(`${formatOmittedLines(this.#omittedLines)}\n`));
    this.#omittedLines = 0;
  }

  #writeLines(lines: string): void {
    this.#noteOmissions();
    const prefix = `${(performance.now() - this.#startedAt).toFixed(3)} `;
    const bytes = Buffer.from(
      `${prefix}${lines.replace(/\r$/, '').replaceAll(/\r?\n/g, `\n${prefix}`)}\n`,
      'latin1',
    );
    this.#budget -= bytes.length;
    this.#write(bytes);
  }
}

/**
 * Forwards a process's output, prefixing each line with the milliseconds since now, as replicas do. Beyond 8 MB plus
 * 1 MB per second, lines are replaced with a count.
 */
export function timestampOutput(stream: Readable, write: (bytes: Buffer) => void): void {
  const copier = new OutputCopier(write);
  stream.on('data', (chunk: Buffer) => copier.add(chunk));
  stream.once('end', () => copier.end());
}
