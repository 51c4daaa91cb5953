/**
 * Writes natural numbers, columns of them, and texts as bytes. A long history can be read from these many times faster
 * than from JSON. A number is stored in groups of seven bits, the lowest first; the eighth bit of each byte says whether
 * more follow.
 */
export class Packer {
  #bytes = new Uint8Array(4096);
  #length = 0;

  /** All bytes written so far. */
  get bytes(): Uint8Array {
    return this.#bytes.subarray(0, this.#length);
  }

  /**
   * Writes a number.
   * @param number a safe integer, not below 0
   */
  natural(number: number): void {
    this.#makeRoom(8);
    let rest = number;
    while (rest >= 128) {
      this.#bytes[this.#length++] = (rest % 128) + 128;
      rest = Math.floor(rest / 128);
    }
    this.#bytes[this.#length++] = rest;
  }

  /**
   * Writes natural numbers that all take as many bytes as the greatest needs: first the lowest byte of each, then the
   * next byte of each, and so on. A column that needs one byte is read by copying it.
   */
  column(numbers: ArrayLike<number>): void {
    const count = numbers.length;
    let greatest = 0;
    for (let i = 0; i < count; i++) greatest = Math.max(greatest, numbers[i] as number);
    const width = widthOf(greatest);
    this.natural(width);
    this.natural(count);
    this.#makeRoom(width * count);
    for (let place = 0, scale = 1; place < width; place++, scale *= 256)
      for (let i = 0; i < count; i++)
        this.#bytes[this.#length++] = Math.floor((numbers[i] as number) / scale) % 256;
  }

  text(text: string): void {
    const encoded = new TextEncoder().encode(text);
    this.natural(encoded.length);
    this.#makeRoom(encoded.length);
    this.#bytes.set(encoded, this.#length);
    this.#length += encoded.length;
  }

  #makeRoom(more: number): void {
    if (this.#length + more <= this.#bytes.length) return;
    const larger = new Uint8Array(Math.max(this.#bytes.length * 2, this.#length + more));
    larger.set(this.bytes);
    this.#bytes = larger;
  }
}

/** Returns the number of bytes that a number needs; 0 for 0. */
function widthOf(number: number): number {
  let width = 0;
  for (let rest = number; rest > 0; rest = Math.floor(rest / 256)) width++;
  return width;
}

/** An array into which a column is read. Its length and type must fit the numbers. */
export type Column = Uint8Array | Uint16Array | Uint32Array | Int32Array | Float64Array;

/** Reads what a `Packer` wrote, in the same order. */
export class Unpacker {
  readonly #bytes: Uint8Array;
  #at = 0;

  constructor(bytes: Uint8Array) {
    this.#bytes = bytes;
  }

  natural(): number {
    const bytes = this.#bytes;
    let byte = bytes[this.#at++] as number;
    if (byte < 128) return byte;
    let number = byte - 128;
    let scale = 128;
    while ((byte = bytes[this.#at++] as number) >= 128) {
      number += (byte - 128) * scale;
      scale *= 128;
    }
    return number + byte * scale;
  }

  /**
   * Reads a column.
   * @param into filled with zeros, of a type with room for the greatest number
   */
  column<T extends Column>(into: T): T {
    const width = this.natural();
    const count = this.natural();
    for (let place = 0, scale = 1; place < width; place++, scale *= 256) {
      const bytes = this.#take(count);
      if (place === 0) into.set(bytes);
      else for (let i = 0; i < count; i++) into[i] = (into[i] as number) + (bytes[i] as number) * scale;
    }
    return into;
  }

  text(): string {
    return this.laterText()();
  }

  /** Returns a function that decodes a text when it is first needed. */
  laterText(): () => string {
    const encoded = this.#take(this.natural());
    let text: string | undefined;
    return () => (text ??= new TextDecoder().decode(encoded));
  }

  #take(length: number): Uint8Array {
    return this.#bytes.subarray(this.#at, (this.#at += length));
  }
}
