// Serializes the state of a replica, including its closures and private fields, so that equal states can be
// recognized. It relies on the hooks that `instrument.ts` inserts into the replica's code.

/** Marks instrumented classes, whose instances have no hidden state. */
export const INSTRUMENTED: unique symbol = Symbol('splitbrain: instrumented');

/** The closure of a function. */
interface Closure {
  /** Identifies the source location that created the function. */
  readonly site: number;
  /** Number of captured variables, including `this`. */
  readonly count: number;
  /** Returns the current value of a captured variable. Throws if it is not initialized yet. */
  readonly read: (index: number) => unknown;
}

const closures = new WeakMap<object, Closure>();

/** The site of all functions created by `trackedBind`. */
const BOUND = -1;

/** Registers the closure of a new function, and returns the function. Instrumented code calls it. */
export function trackClosure<T extends object>(
  action: T,
  site: number,
  count: number,
  read: (index: number) => unknown,
): T {
  closures.set(action, { site, count, read });
  return action;
}

type Bindable = { bind(...args: readonly unknown[]): unknown };

/** Replaces `action.bind(…)` in instrumented code, and registers the bound arguments. */
export function trackedBind(action: Bindable, ...args: readonly unknown[]): unknown {
  const bound = action.bind(...args);
  if (typeof action !== 'function' || typeof bound !== 'function') return bound;
  const parts = [action, ...args];
  return trackClosure(bound, BOUND, parts.length, (index) => parts[index]);
}

/** Numbers for values that are compared by identity: module-level functions, prototypes and symbols. */
const symbols = new Map<symbol, number>();
const identities = new WeakMap<object, number>();
let lastNumber = 0;

function numberOf(value: object | symbol): number {
  const known = typeof value === 'symbol' ? symbols.get(value) : identities.get(value);
  if (known !== undefined) return known;
  if (typeof value === 'symbol') symbols.set(value, ++lastNumber);
  else identities.set(value, ++lastNumber);
  return lastNumber;
}

/** Caches the serialization tag of each prototype. */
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
  const parentKind = kindOf(Object.getPrototypeOf(prototype) as object | null);
  const isInstrumented =
    constructor !== undefined && Object.hasOwn(constructor, INSTRUMENTED) && /^o|^c/.test(parentKind);
  const kind = isInstrumented ? `c${numberOf(prototype as object)}` : HIDDEN;
  kinds.set(prototype as object, kind);
  return kind;
}

/**
 * Serializes an object graph. Two states have the same text only if they are indistinguishable. An object that may
 * have hidden state is serialized by identity, so it never equals another one.
 */
export class Fingerprint {
  readonly #constants: ReadonlyMap<object, string>;
  readonly #visited = new Map<object, number>();
  #text = '';
  /** The type of an object with hidden state, if one was found. */
  hidden: string | undefined;

  /** @param constants names for objects that are not traversed */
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
    const before = this.#visited.get(value);
    if (before !== undefined) {
      this.#text += `#${before},`;
      return;
    }
    this.#visited.set(value, this.#visited.size);
    if (typeof value === 'function') this.#addFunction(value);
    else this.#addContent(value, kindOf(Object.getPrototypeOf(value) as object | null));
  }

  #addFunction(action: object): void {
    const captured = closures.get(action);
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
        // The variable is in its temporal dead zone.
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
    // Arrays, maps and sets can have properties too.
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
