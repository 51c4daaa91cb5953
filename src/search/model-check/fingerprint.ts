// Serializes the state of a replica, including its closures and private fields, so that equal states can be
// recognized. It relies on the hooks that `instrument.ts` inserts into the replica's code.

/** Marks instrumented classes, whose instances have no hidden state. */
export const INSTRUMENTED: unique symbol = Symbol('splitbrain: instrumented');

/**
 * The closure of a function: the source location that created it, the number of captured variables (including `this`), and a function
 * that reads one of them. Reading throws if the variable is not initialized yet.
 */
type Closure = readonly [site: number, count: number, read: (index: number) => unknown];

const closures = new WeakMap<object, Closure>();

/** The site of all functions created by `trackedBind`. */
const BOUND = -1;

/** Registers the closure of a new function, and returns the function. Instrumented code calls it. */
export function trackClosure<T extends object>(action: T, ...closure: Closure): T {
  closures.set(action, closure);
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
 * Serializes an object graph. Two graphs have the same text only if they are indistinguishable. An object that may have hidden state
 * is serialized by identity, so it never equals another one; `hidden` is then its type.
 * @param constants numbers for objects that are not traversed
 */
export function fingerprint(
  roots: readonly unknown[],
  constants: ReadonlyMap<unknown, number>,
): { text: string; hidden: string | undefined } {
  const visited = new Map<object, number>();
  let hidden: string | undefined;
  const text = serializeAll(roots);
  return { text, hidden };

  function serializeAll(values: Iterable<unknown>): string {
    let all = '';
    for (const value of values) all += `${serialize(value)},`;
    return all;
  }

  function serialize(value: unknown): string {
    if (typeof value === 'string') return JSON.stringify(value);
    if (typeof value === 'bigint') return `${value}n`;
    if (typeof value === 'symbol') return `$${numberOf(value)}`;
    if (value === null || (typeof value !== 'object' && typeof value !== 'function'))
      return Object.is(value, -0) ? '-0' : `${value as number}`;
    if (constants.has(value)) return `@${constants.get(value)}`;
    if (visited.has(value)) return `#${visited.get(value)}`;
    visited.set(value, visited.size);
    return typeof value === 'function' ? serializeFunction(value) : serializeObject(value);
  }

  function serializeFunction(action: object): string {
    const closure = closures.get(action);
    if (!closure) return `F${numberOf(action)}`;
    const [site, count, read] = closure;
    let variables = '';
    for (let index = 0; index < count; index++) {
      try {
        variables += `${serialize(read(index))},`;
      } catch {
        // The variable is in its temporal dead zone.
        variables += '?,';
      }
    }
    return `f${site}(${variables})${Object.keys(action).length > 0 ? serializeFields(action) : ''}`;
  }

  function serializeObject(value: object): string {
    const kind = kindOf(Object.getPrototypeOf(value) as object | null);
    let content = '';
    if (kind === 'a' || kind === 's') content = serializeAll(value as Iterable<unknown>);
    else if (kind === 'm') for (const entry of value as Map<unknown, unknown>) content += serializeAll(entry);
    else if (kind === HIDDEN) {
      hidden = Object.prototype.toString.call(value);
      content = String(numberOf(value));
    }
    // Arrays, maps and sets can have properties too.
    const hasFields = Reflect.ownKeys(value).length > (kind === 'a' ? (value as unknown[]).length + 1 : 0);
    return `${kind}[${content}]${hasFields ? serializeFields(value) : ''}`;
  }

  function serializeFields(value: object): string {
    let fields = '';
    for (const key of Reflect.ownKeys(value)) {
      const field = Object.getOwnPropertyDescriptor(value, key) as Record<string, unknown>;
      fields += `${serialize(key)}:${serialize('value' in field ? field['value'] : [field['get'], field['set']])},`;
    }
    return `{${fields}}`;
  }
}
