// The fast path of the JSONL reader.

import { interned } from '../../base/collections.js';
import type { EventType, HistoryEvent, Value } from '../event.js';
import { MAX_LEVELS } from '../json.js';

const LINE_BREAK = 10;
const QUOTE = 34;
const COMMA = 44;
const MINUS = 45;
const ZERO = 48;
const NINE = 57;
const BACKSLASH = 92;
const [OPEN_LIST, CLOSE_LIST, OPEN_MAP, CLOSE_MAP] = [91, 93, 123, 125];

/** Characters that occur in fractions and exponents, and also in `true` and `false`. */
const fractionCharacters: ReadonlySet<number> = new Set(
  [...'.eE'].map((character) => character.charCodeAt(0)),
);

/** A literal of 4 to 12 bytes as three possibly overlapping 32-bit words, which are faster to compare than bytes. */
interface Literal {
  readonly length: number;
  readonly first: number;
  readonly middle: number;
  readonly last: number;
}

function literal(text: string): Literal {
  const bytes = Buffer.from(text);
  const { length } = bytes;
  const wordAt = (offset: number): number => bytes.readInt32LE(offset);
  return { length, first: wordAt(0), middle: wordAt((length - 4) >> 1), last: wordAt(length - 4) };
}

const NULL = literal('null');
/** The bytes that precede the value of each field. */
const before = {
  index: literal('{"index":'),
  process: literal(',"process":'),
  f: literal(',"f":"'),
  key: literal(',"key":"'),
  value: literal(',"value":'),
  time: literal(',"time":'),
  node: literal(',"node":"'),
  type: literal(',"type":'),
};

const types = (['invoke', 'ok', 'fail', 'info'] as const).map((type) => ({
  type,
  words: literal(`"${type}"`),
}));

/** Maximum number of digits that a double always represents exactly. */
const MAX_DIGITS = 15;

/** Size of the name cache. Must be a power of two. */
const NAME_CACHE_SIZE = 2 ** 14;

/**
 * Parses lines in exactly the form that `formatEvent` writes, byte by byte, which is faster than `JSON.parse`. It
 * rejects all other lines, including those with rare fields, non-ASCII strings or numbers that a double may round.
 */
export class LineScanner {
  #bytes: Buffer = Buffer.alloc(0);
  #view: DataView = new DataView(new ArrayBuffer(0));
  #offset = 0;
  /** Direct-mapped cache of names, most of which occur many times. */
  readonly #names = new Array<string | undefined>(NAME_CACHE_SIZE);

  /** Sets the input to a batch of complete lines, each with its newline. */
  begin(lines: Buffer): void {
    this.#bytes = lines;
    this.#view = new DataView(lines.buffer, lines.byteOffset, lines.length);
    this.#offset = 0;
  }

  /** True if there is another line. */
  get hasMore(): boolean {
    return this.#offset < this.#bytes.length;
  }

  /**
   * Consumes the next line and returns its event. If the line is rejected, returns undefined without consuming it.
   * @param index the expected index of the event
   */
  next(index: number): HistoryEvent | undefined {
    const start = this.#offset;
    const event = this.#event(index);
    if (!event) this.#offset = start;
    return event;
  }

  /** Consumes the next line and returns it without its newline. */
  line(): string {
    const start = this.#offset;
    const end = this.#bytes.indexOf(LINE_BREAK, start);
    this.#offset = end + 1;
    return this.#bytes.toString('utf8', start, end);
  }

  /** Consumes all remaining lines and returns them without the last newline. */
  rest(): string {
    const start = this.#offset;
    this.#offset = this.#bytes.length;
    return this.#bytes.toString('utf8', start, this.#offset - 1);
  }

  #event(expected: number): HistoryEvent | undefined {
    const index = this.#accept(before.index) ? this.#integer() : undefined;
    const process = this.#accept(before.process) ? this.#integer() : undefined;
    const type = this.#accept(before.type) ? this.#type() : undefined;
    const f = this.#accept(before.f) ? this.#name() : undefined;
    if (index !== expected || process === undefined || type === undefined || f === undefined)
      return undefined;
    if (process < 0) return undefined;
    const key = this.#accept(before.key) ? this.#name() : undefined;
    const value = this.#accept(before.value) ? this.#value() : undefined;
    const time = this.#accept(before.time) ? this.#integer() : undefined;
    if (value === undefined || time === undefined || time < 0) return undefined;
    const hasNode = this.#accept(before.node);
    const node = hasNode ? this.#name() : undefined;
    if (hasNode && node === undefined) return undefined;
    if (this.#bytes[this.#offset++] !== CLOSE_MAP || this.#bytes[this.#offset++] !== LINE_BREAK)
      return undefined;
    return { index, process, type, f, value, time, key, node };
  }

  /** Consumes a literal if it comes next. */
  #accept({ length, first, middle, last }: Literal): boolean {
    const view = this.#view;
    const start = this.#offset;
    const end = start + length;
    if (end > this.#bytes.length || view.getInt32(start, true) !== first) return false;
    if (view.getInt32(start + ((length - 4) >> 1), true) !== middle) return false;
    if (view.getInt32(end - 4, true) !== last) return false;
    this.#offset = end;
    return true;
  }

  #type(): EventType | undefined {
    for (const { type, words: quoted } of types) if (this.#accept(quoted)) return type;
    return undefined;
  }

  /** Reads a safe integer. If a fraction follows, the caller rejects the line. */
  #integer(): number | undefined {
    const bytes = this.#bytes;
    const isNegative = bytes[this.#offset] === MINUS;
    const start = isNegative ? this.#offset + 1 : this.#offset;
    let index = start;
    let number = 0;
    for (let code = bytes[index] as number; code >= ZERO && code <= NINE; code = bytes[++index] as number)
      number = number * 10 + (code - ZERO);
    const digits = index - start;
    const isCanonical = digits > 0 && digits <= MAX_DIGITS && (digits === 1 || bytes[start] !== ZERO);
    // `JSON.stringify` never writes -0.
    if (!isCanonical || (isNegative && number === 0)) return undefined;
    this.#offset = index;
    return isNegative ? -number : number;
  }

  /** Consumes the rest of a string and returns its hash, or undefined if it has escapes or non-ASCII characters. */
  #skipString(): number | undefined {
    const bytes = this.#bytes;
    let index = this.#offset;
    let hash = 0;
    for (let code = bytes[index] as number; code !== QUOTE; code = bytes[++index] as number) {
      if (code < 32 || code > 126 || code === BACKSLASH) return undefined;
      hash = (hash * 31 + code) & (NAME_CACHE_SIZE - 1);
    }
    this.#offset = index + 1;
    return hash;
  }

  #name(): string | undefined {
    const start = this.#offset;
    const hash = this.#skipString();
    if (hash === undefined) return undefined;
    const end = this.#offset - 1;
    const cached = this.#names[hash];
    if (cached?.length === end - start && this.#matches(cached, start)) return cached;
    const name = this.#bytes.toString('latin1', start, end);
    // After a cache collision, interning costs more than it saves.
    return (this.#names[hash] = cached === undefined ? interned(name) : name);
  }

  #matches(text: string, start: number): boolean {
    for (let i = 0; i < text.length; i++) if (text.charCodeAt(i) !== this.#bytes[start + i]) return false;
    return true;
  }

  #value(): Value | undefined {
    const start = this.#offset;
    const first = this.#bytes[start];
    if (first !== OPEN_LIST && first !== OPEN_MAP) return this.#scalar();
    const list = first === OPEN_LIST ? this.#pair() : undefined;
    if (list) return list;
    this.#offset = start;
    return this.#nested();
  }

  #scalar(): Value | undefined {
    if (this.#bytes[this.#offset] !== QUOTE) return this.#accept(NULL) ? null : this.#integer();
    const start = ++this.#offset;
    return this.#skipString() === undefined
      ? undefined
      : this.#bytes.toString('latin1', start, this.#offset - 1);
  }

  /** Reads a list of two scalars, such as the argument of a compare-and-set. */
  #pair(): Value | undefined {
    this.#offset++;
    const first = this.#scalar();
    if (first === undefined || this.#bytes[this.#offset++] !== COMMA) return undefined;
    const second = this.#scalar();
    return second === undefined || this.#bytes[this.#offset++] !== CLOSE_LIST ? undefined : [first, second];
  }

  /** Reads a list or a map, unless it has numbers that may be rounded or is nested too deeply. */
  #nested(): Value | undefined {
    const bytes = this.#bytes;
    let [offset, levels, digits, inString] = [this.#offset, 0, 0, false];
    do {
      const code = bytes[offset++] as number;
      if (code < 32 || code > 126 || code === BACKSLASH) return undefined;
      if (code === QUOTE) inString = !inString;
      if (inString) continue;
      if (code === OPEN_LIST || code === OPEN_MAP) levels++;
      else if (code === CLOSE_LIST || code === CLOSE_MAP) levels--;
      digits = code >= ZERO && code <= NINE ? digits + 1 : 0;
      if (levels > MAX_LEVELS || digits > MAX_DIGITS || fractionCharacters.has(code)) return undefined;
    } while (levels > 0);
    try {
      const value = JSON.parse(bytes.toString('latin1', this.#offset, offset)) as Value;
      this.#offset = offset;
      return value;
    } catch {
      return undefined;
    }
  }
}
