/**
 * Serializes natural numbers, columns of them, and strings. A long history is read many times faster from this format
 * than from JSON.
 */
export class Packer {
  #bytes = new Uint8Array(4096);
  #length = 0;

  /** All bytes written so far. */
  get bytes(): Uint8Array {
    return this.#bytes.subarray(0, this.#length);
  }

  /** Writes a nonnegative safe integer as a varint (unsigned LEB128). */
  natural(number: number): void {
    this.#reserve(8);
    let rest = number;
    while (rest >= 128) {
      this.#bytes[this.#length++] = (rest % 128) + 128;
      rest = Math.floor(rest / 128);
    }
    this.#bytes[this.#length++] = rest;
  }

  /**
   * Writes natural numbers with a fixed width, in byte planes: the lowest byte of each, then the next byte of each,
   * and so on. A column that is one byte wide can be read by copying it.
   */
  column(numbers: ArrayLike<number>): void {
    const count = numbers.length;
    let maximum = 0;
    for (let i = 0; i < count; i++) maximum = Math.max(maximum, numbers[i] as number);
    const width = widthOf(maximum);
    this.natural(width);
    this.natural(count);
    this.#reserve(width * count);
    for (let plane = 0, scale = 1; plane < width; plane++, scale *= 256)
      for (let i = 0; i < count; i++)
        this.#bytes[this.#length++] = Math.floor((numbers[i] as number) / scale) % 256;
  }

  text(text: string): void {
    const encoded = new TextEncoder().encode(text);
    this.natural(encoded.length);
    this.#reserve(encoded.length);
    this.#bytes.set(encoded, this.#length);
    this.#length += encoded.length;
  }

  #reserve(more: number): void {
    if (this.#length + more <= this.#bytes.length) return;
    const larger = new Uint8Array(Math.max(this.#bytes.length * 2, this.#length + more));
    larger.set(this.bytes);
    this.#bytes = larger;
  }
}

/** Returns the number of bytes that a number needs, which is 0 for 0. */
function widthOf(number: number): number {
  let width = 0;
  for (let rest = number; rest > 0; rest = Math.floor(rest / 256)) width++;
  return width;
}

/** An array into which a column is read. */
export type Column = Uint8Array | Uint16Array | Uint32Array | Int32Array | Float64Array;

/** Reads what a `Packer` wrote, in the same order. */
export class Unpacker {
  readonly #bytes: Uint8Array;
  #offset = 0;

  constructor(bytes: Uint8Array) {
    this.#bytes = bytes;
  }

  natural(): number {
    const bytes = this.#bytes;
    let byte = bytes[this.#offset++] as number;
    if (byte < 128) return byte;
    let number = byte - 128;
    let scale = 128;
    while ((byte = bytes[this.#offset++] as number) >= 128) {
      number += (byte - 128) * scale;
      scale *= 128;
    }
    return number + byte * scale;
  }

  /**
   * Reads a column.
   * @param into a zero-filled array of the column's length, whose type can represent its maximum
   */
  column<T extends Column>(into: T): T {
    const width = this.natural();
    const count = this.natural();
    for (let plane = 0, scale = 1; plane < width; plane++, scale *= 256) {
      const bytes = this.#take(count);
      if (plane === 0) into.set(bytes);
      else for (let i = 0; i < count; i++) into[i] = (into[i] as number) + (bytes[i] as number) * scale;
    }
    return into;
  }

  text(): string {
    return this.lazyText()();
  }

  /** Returns a function that decodes a string on first use. */
  lazyText(): () => string {
    const encoded = this.#take(this.natural());
    let text: string | undefined;
    return () => (text ??= new TextDecoder().decode(encoded));
  }

  #take(length: number): Uint8Array {
    return this.#bytes.subarray(this.#offset, (this.#offset += length));
  }
}
