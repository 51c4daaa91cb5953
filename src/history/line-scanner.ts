import type { EventType, HistoryEvent, Value } from './event.js';
import { interned } from './interned.js';
import { MAX_LEVELS } from './nesting.js';

const LINE_BREAK = 10;
const QUOTE = 34;
const COMMA = 44;
const MINUS = 45;
const ZERO = 48;
const NINE = 57;
const BACKSLASH = 92;
const [OPEN_LIST, CLOSE_LIST, OPEN_MAP, CLOSE_MAP] = [91, 93, 123, 125];

/** Characters of numbers that are no whole ones, and of `true` and `false`. */
const inFractions: ReadonlySet<number> = new Set([...'.eE'].map((one) => one.charCodeAt(0)));

/** A text of 4 to 12 bytes as three words, which may overlap: these are compared much faster than the bytes. */
interface Words {
  readonly length: number;
  readonly first: number;
  readonly middle: number;
  readonly last: number;
}

function wordsOf(text: string): Words {
  const bytes = Buffer.from(text);
  const { length } = bytes;
  const at = (offset: number): number => bytes.readInt32LE(offset);
  return { length, first: at(0), middle: at((length - 4) >> 1), last: at(length - 4) };
}

const NULL = wordsOf('null');
/** The bytes before the value of each field, in the order in which `formatEvent` writes the fields. */
const before = {
  index: wordsOf('{"index":'),
  process: wordsOf(',"process":'),
  f: wordsOf(',"f":"'),
  key: wordsOf(',"key":"'),
  value: wordsOf(',"value":'),
  time: wordsOf(',"time":'),
  node: wordsOf(',"node":"'),
  type: wordsOf(',"type":'),
};

const types = (['invoke', 'ok', 'fail', 'info'] as const).map((type) => ({
  type,
  words: wordsOf(`"${type}"`),
}));

/** Maximum number of digits that a double holds exactly, whatever they are. */
const MAX_DIGITS = 15;

/** Number of names that are kept, a power of two. */
const KEPT_NAMES = 2 ** 14;

/**
 * Reads events from lines that look as `formatEvent` writes them, byte by byte: that is faster than parsing JSON. It leaves
 * all other lines to others, also those with rare fields, texts beyond ASCII, or numbers that a double may round.
 */
export class LineScanner {
  #bytes: Buffer = Buffer.alloc(0);
  #view: DataView = new DataView(new ArrayBuffer(0));
  #at = 0;
  /** Names that were read before, by hash: most come again and again. */
  readonly #names = new Array<string | undefined>(KEPT_NAMES);

  /**
   * Sets what is read next.
   * @param lines complete lines, each with its line break
   */
  begin(lines: Buffer): void {
    this.#bytes = lines;
    this.#view = new DataView(lines.buffer, lines.byteOffset, lines.length);
    this.#at = 0;
  }

  /** True if there is a further line. */
  get hasMore(): boolean {
    return this.#at < this.#bytes.length;
  }

  /**
   * Returns the event of the next line, and goes on to the one after it. Returns undefined, and stays, if the line looks different.
   * @param index the event's expected index
   */
  next(index: number): HistoryEvent | undefined {
    const start = this.#at;
    const event = this.#event(index);
    if (!event) this.#at = start;
    return event;
  }

  /** Returns the next line without its line break, and goes on to the one after it. */
  line(): string {
    const start = this.#at;
    const end = this.#bytes.indexOf(LINE_BREAK, start);
    this.#at = end + 1;
    return this.#bytes.toString('utf8', start, end);
  }

  /** Returns all further lines, without the last line break. */
  rest(): string {
    const start = this.#at;
    this.#at = this.#bytes.length;
    return this.#bytes.toString('utf8', start, this.#at - 1);
  }

  #event(expected: number): HistoryEvent | undefined {
    const index = this.#skips(before.index) ? this.#whole() : undefined;
    const process = this.#skips(before.process) ? this.#whole() : undefined;
    const type = this.#skips(before.type) ? this.#type() : undefined;
    const f = this.#skips(before.f) ? this.#name() : undefined;
    if (index !== expected || process === undefined || type === undefined || f === undefined)
      return undefined;
    if (process < 0) return undefined;
    const key = this.#skips(before.key) ? this.#name() : undefined;
    const value = this.#skips(before.value) ? this.#value() : undefined;
    const time = this.#skips(before.time) ? this.#whole() : undefined;
    if (value === undefined || time === undefined || time < 0) return undefined;
    const hasNode = this.#skips(before.node);
    const node = hasNode ? this.#name() : undefined;
    if (hasNode && node === undefined) return undefined;
    if (this.#bytes[this.#at++] !== CLOSE_MAP || this.#bytes[this.#at++] !== LINE_BREAK) return undefined;
    return { index, process, type, f, value, time, key, node };
  }

  /** Goes on if these bytes come next. */
  #skips({ length, first, middle, last }: Words): boolean {
    const view = this.#view;
    const start = this.#at;
    const end = start + length;
    if (end > this.#bytes.length || view.getInt32(start, true) !== first) return false;
    if (view.getInt32(start + ((length - 4) >> 1), true) !== middle) return false;
    if (view.getInt32(end - 4, true) !== last) return false;
    this.#at = end;
    return true;
  }

  #type(): EventType | undefined {
    for (const { type, words } of types) if (this.#skips(words)) return type;
    return undefined;
  }

  /** Reads the digits of a whole number; undefined if there are none, or many. The caller refuses a fraction after them. */
  #whole(): number | undefined {
    const bytes = this.#bytes;
    const isNegative = bytes[this.#at] === MINUS;
    const start = isNegative ? this.#at + 1 : this.#at;
    let index = start;
    let number = 0;
    for (let code = bytes[index] as number; code >= ZERO && code <= NINE; code = bytes[++index] as number)
      number = number * 10 + (code - ZERO);
    const digits = index - start;
    const isUsual = digits > 0 && digits <= MAX_DIGITS && (digits === 1 || bytes[start] !== ZERO);
    // JSON writes no -0.
    if (!isUsual || (isNegative && number === 0)) return undefined;
    this.#at = index;
    return isNegative ? -number : number;
  }

  /** Reads a text up to its closing quotation mark, and returns its hash; undefined if it has other characters than plain ones. */
  #skipText(): number | undefined {
    const bytes = this.#bytes;
    let index = this.#at;
    let hash = 0;
    for (let code = bytes[index] as number; code !== QUOTE; code = bytes[++index] as number) {
      if (code < 32 || code > 126 || code === BACKSLASH) return undefined;
      hash = (hash * 31 + code) & (KEPT_NAMES - 1);
    }
    this.#at = index + 1;
    return hash;
  }

  #name(): string | undefined {
    const start = this.#at;
    const hash = this.#skipText();
    if (hash === undefined) return undefined;
    const end = this.#at - 1;
    const kept = this.#names[hash];
    if (kept?.length === end - start && this.#is(kept, start)) return kept;
    const name = this.#bytes.toString('latin1', start, end);
    // Where names are too many to be kept, interning costs more than it saves.
    return (this.#names[hash] = kept === undefined ? interned(name) : name);
  }

  #is(text: string, start: number): boolean {
    for (let i = 0; i < text.length; i++) if (text.charCodeAt(i) !== this.#bytes[start + i]) return false;
    return true;
  }

  #value(): Value | undefined {
    const start = this.#at;
    const first = this.#bytes[start];
    if (first !== OPEN_LIST && first !== OPEN_MAP) return this.#scalar();
    const list = first === OPEN_LIST ? this.#pair() : undefined;
    if (list) return list;
    this.#at = start;
    return this.#nested();
  }

  #scalar(): Value | undefined {
    if (this.#bytes[this.#at] !== QUOTE) return this.#skips(NULL) ? null : this.#whole();
    const start = ++this.#at;
    return this.#skipText() === undefined ? undefined : this.#bytes.toString('latin1', start, this.#at - 1);
  }

  /** Reads a list of two plain values, as each compare-and-set has one; undefined for other lists. */
  #pair(): Value | undefined {
    this.#at++;
    const first = this.#scalar();
    if (first === undefined || this.#bytes[this.#at++] !== COMMA) return undefined;
    const second = this.#scalar();
    return second === undefined || this.#bytes[this.#at++] !== CLOSE_LIST ? undefined : [first, second];
  }

  /** Reads a list or a map; undefined if it has numbers that may be rounded, or too many levels. */
  #nested(): Value | undefined {
    const bytes = this.#bytes;
    let [at, levels, digits, isText] = [this.#at, 0, 0, false];
    do {
      const code = bytes[at++] as number;
      if (code < 32 || code > 126 || code === BACKSLASH) return undefined;
      if (code === QUOTE) isText = !isText;
      if (isText) continue;
      if (code === OPEN_LIST || code === OPEN_MAP) levels++;
      else if (code === CLOSE_LIST || code === CLOSE_MAP) levels--;
      digits = code >= ZERO && code <= NINE ? digits + 1 : 0;
      if (levels > MAX_LEVELS || digits > MAX_DIGITS || inFractions.has(code)) return undefined;
    } while (levels > 0);
    try {
      const value = JSON.parse(bytes.toString('latin1', this.#at, at)) as Value;
      this.#at = at;
      return value;
    } catch {
      return undefined;
    }
  }
}
