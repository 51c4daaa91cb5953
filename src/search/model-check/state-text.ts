import { capturedBy, SEEN } from './captured.js';

/** Numbers of things that are only told apart by what they are: functions of modules, prototypes, symbols. */
const symbols = new Map<symbol, number>();
const identities = new WeakMap<object, number>();
let lastNumber = 0;

function numberOf(thing: object | symbol): number {
  const known = typeof thing === 'symbol' ? symbols.get(thing) : identities.get(thing);
  if (known !== undefined) return known;
  if (typeof thing === 'symbol') symbols.set(thing, ++lastNumber);
  else identities.set(thing, ++lastNumber);
  return lastNumber;
}

/** How an object of a prototype is read: its kind, or undefined if it may hide something. */
const kinds = new WeakMap<object, string>();
const plain = new Map<object | null, string>([
  [null, 'o'],
  [Object.prototype, 'o'],
  [Array.prototype, 'a'],
  [Map.prototype, 'm'],
  [Set.prototype, 's'],
  [Error.prototype, 'e'],
]);
const HIDDEN = 'hidden';

function kindOf(prototype: object | null): string {
  const known = plain.get(prototype) ?? kinds.get(prototype as object);
  if (known !== undefined) return known;
  const { constructor } = prototype as { constructor?: object };
  const above = kindOf(Object.getPrototypeOf(prototype) as object | null);
  const isSeen = constructor !== undefined && Object.hasOwn(constructor, SEEN) && /^o|^c/.test(above);
  const kind = isSeen ? `c${numberOf(prototype as object)}` : HIDDEN;
  kinds.set(prototype as object, kind);
  return kind;
}

/**
 * Writes objects and functions as a text, with everything that they refer to. Two states have the same text only if nothing can
 * tell them apart. An object that may hide something gets a text of its own, which no other object has.
 */
export class StateText {
  readonly #constants: ReadonlyMap<object, string>;
  readonly #met = new Map<object, number>();
  #text = '';
  /** Reason why the state will not be recognised, if it holds something hidden. */
  hidden: string | undefined;

  /** @param constants objects that are not looked into, by a name for each */
  constructor(constants: ReadonlyMap<object, string>) {
    this.#constants = constants;
  }

  get text(): string {
    return this.#text;
  }

  add(value: unknown): void {
    switch (typeof value) {
      case 'string':
        this.#text += JSON.stringify(value);
        return;
      case 'number':
        this.#text += Object.is(value, -0) ? '-0,' : `${value},`;
        return;
      case 'boolean':
        this.#text += value ? 't' : 'f';
        return;
      case 'undefined':
        this.#text += 'u';
        return;
      case 'bigint':
        this.#text += `${value}n`;
        return;
      case 'symbol':
        this.#text += `$${numberOf(value)},`;
        return;
      case 'function':
      case 'object':
        if (value === null) this.#text += 'N';
        else this.#addObject(value);
    }
  }

  #addObject(value: object): void {
    const constant = this.#constants.get(value);
    if (constant !== undefined) {
      this.#text += `@${constant},`;
      return;
    }
    const before = this.#met.get(value);
    if (before !== undefined) {
      this.#text += `#${before},`;
      return;
    }
    this.#met.set(value, this.#met.size);
    if (typeof value === 'function') this.#addFunction(value);
    else this.#addContent(value, kindOf(Object.getPrototypeOf(value) as object | null));
  }

  #addFunction(action: object): void {
    const captured = capturedBy(action);
    if (!captured) {
      this.#text += `F${numberOf(action)},`;
      return;
    }
    const { site, count, read } = captured;
    this.#text += `f${site}(`;
    for (let i = 0; i < count; i++) {
      try {
        this.add(read(i));
      } catch {
        // The variable is declared later, and has no value yet.
        this.#text += '?';
      }
    }
    this.#text += ')';
    if (Object.keys(action).length > 0) this.#addFields(action);
  }

  #addContent(value: object, kind: string): void {
    this.#text += `${kind}{`;
    if (kind === 'a') for (const item of value as readonly unknown[]) this.add(item);
    else if (kind === 's') for (const item of value as ReadonlySet<unknown>) this.add(item);
    else if (kind === 'm') {
      for (const [key, item] of value as ReadonlyMap<unknown, unknown>) {
        this.add(key);
        this.add(item);
      }
    } else if (kind === HIDDEN) {
      this.hidden = Object.prototype.toString.call(value);
      this.#text += numberOf(value);
    }
    // Lists, maps and sets can have fields, too.
    const count = Reflect.ownKeys(value).length;
    if (count > (kind === 'a' ? (value as readonly unknown[]).length + 1 : 0)) this.#addFields(value);
    this.#text += '}';
  }

  #addFields(value: object): void {
    for (const key of Reflect.ownKeys(value)) {
      this.add(key);
      const field = Object.getOwnPropertyDescriptor(value, key) as { readonly [part: string]: unknown };
      this.add('value' in field ? field['value'] : [field['get'], field['set']]);
    }
  }
}
