import { StringDecoder } from 'node:string_decoder';

/** Splits a UTF-8 byte stream into lines. Unlike `node:readline`, it breaks only at `\n`, and it exposes the length of a partial line. */
export class LineSplitter {
  readonly #decoder = new StringDecoder('utf8');
  readonly #onLine: (line: string) => void;
  #partial = '';

  /** @param onLine called with each line, without its terminator */
  constructor(onLine: (line: string) => void) {
    this.#onLine = onLine;
  }

  /** Length of the unterminated last line. */
  get pendingLength(): number {
    return this.#partial.length;
  }

  add(chunk: Buffer): void {
    const lines = this.#decoder.write(chunk).split('\n');
    lines[0] = this.#partial + (lines[0] as string);
    this.#partial = lines.pop() as string;
    for (const line of lines) this.#onLine(line);
  }

  /** Ends the stream, and emits the unterminated last line if there is one. */
  end(): void {
    const line = this.#partial + this.#decoder.end();
    this.#partial = '';
    if (line !== '') this.#onLine(line);
  }
}
