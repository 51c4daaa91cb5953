// Converts the EDN values of an imported file to JSON without making distinct values equal.

import {
  EdnMap,
  EdnScalar,
  formatEdn,
  keyToString,
  MarkedList,
  markedList,
  type Plain,
  toPlainJson,
} from '../edn.js';
import { isList, isNil, type Value } from '../event.js';
import { isNemesis } from '../nemesis.js';
import type { Notations } from '../operation.js';
import { stepNames } from '../steps.js';
import { type ForeignEvent, isTransaction } from './foreign-event.js';

/** Matches operations whose numbers are amounts, for which 1.0 equals 1. */
const ARITHMETIC = /^(?:add|inc|dec|sub|transfer|deposit|withdraw)/;

/**
 * Converts keys and values to the closest JSON: `:a` becomes `a`, `1.0` becomes 1, and map keys become strings. If
 * the clients of the file also use that JSON value, the EDN text (`":a"`) is used instead, so that values are equal
 * only if Clojure's `=` says so. The original values are kept in the `exact` field of each event.
 */
export function normalizeValues(events: readonly ForeignEvent[]): {
  readonly events: readonly ForeignEvent[];
  readonly notations?: Notations;
} {
  const clientEvents = events.filter(({ process }) => !isNemesis(process));
  clientEvents.forEach(nameSteps);
  const ednValues = new EdnValues(clientEvents);
  if (!ednValues.hasEdn && clientEvents.length === events.length) return { events };
  const converted = events.map((event): ForeignEvent => {
    const convert = isNemesis(event.process) ? toPlainJson : ednValues.toJson;
    const { key, value } = event;
    const isKeyExact = key === undefined || ednValues.isJson(key);
    const isValueExact = value === undefined || ednValues.isJson(value);
    return {
      ...event,
      ...(key !== undefined && { key: convert(key) }),
      ...(value !== undefined && { value: convert(value) }),
      ...(!(isKeyExact && isValueExact) && {
        exact: { ...(!isKeyExact && { key }), ...(!isValueExact && { value }) },
      }),
    };
  });
  return { events: converted, ...(ednValues.hasEdn && { notations: ednValues.notations() }) };
}

/** The EDN values that the clients of a file use, and the JSON that represents each of them. */
class EdnValues {
  /** The JSON for each EDN scalar, by notation. */
  readonly #values = new Map<string, Plain>();
  /** The EDN notation of each map key, by its string form. */
  readonly #names = new Map<string, string>();
  /** String forms that several different map keys share. */
  readonly #ambiguous = new Set<string>();
  /** True if any value is not plain JSON. */
  hasEdn = false;

  constructor(events: readonly ForeignEvent[]) {
    for (const { key = null, value = null } of events) {
      this.#collect(key);
      this.#collect(value);
    }
    if (this.#values.size === 0) return;
    const isArithmetic =
      events.some(({ f }) => typeof f === 'string' && ARITHMETIC.test(f)) && !events.some(hasElements);
    const taken = this.#plainValues(events);
    for (const [notation, plain] of this.#values) {
      let text = plain;
      if (!(isArithmetic && typeof plain !== 'string')) {
        if (taken.has(text)) text = notation;
        while (taken.has(text)) text = `'${text}`;
      }
      taken.add(text);
      this.#values.set(notation, text);
    }
  }

  /** Returns whether a value converts to JSON without loss. */
  readonly isJson = (value: Value): boolean => {
    if (typeof value !== 'object' || value === null) return true;
    if (value instanceof EdnScalar || value instanceof MarkedList) return false;
    if (value instanceof EdnMap) {
      const isPlain = value.tag === '' && this.#ambiguous.size === 0;
      return isPlain && value.pairs.every(([name, item]) => typeof name === 'string' && this.isJson(item));
    }
    return (isList(value) ? value : Object.values(value)).every(this.isJson);
  };

  /** Converts a value to JSON. */
  readonly toJson = (value: Value): Value => {
    if (typeof value !== 'object' || value === null) return value;
    if (value instanceof EdnScalar) return this.#values.get(value.notation) ?? value.plain;
    if (value instanceof EdnMap) {
      const map = Object.fromEntries(
        value.pairs.map(([name, item]) => [this.#textOf(name), this.toJson(item)]),
      );
      return value.tag === '' ? map : { [`#${value.tag}`]: map };
    }
    if (!isList(value)) return value;
    // Most long lists contain only numbers and need no copy.
    if (!value.some((item) => typeof item === 'object' && item !== null)) return value;
    const converted = Array.from(value, (item, index) =>
      index === 0 && item instanceof EdnScalar && stepNames.has(item.plain) ? item.plain : this.toJson(item),
    );
    if (converted.every((item, index) => item === value[index])) return value;
    return value instanceof MarkedList ? markedList(value.mark, converted) : converted;
  };

  /** Returns the mapping from the generated strings back to EDN. */
  notations(): Notations {
    const values = new Map<string, string>();
    for (const [notation, text] of this.#values) {
      if (typeof text === 'string') values.set(text, notation.replace(/^'/, ''));
    }
    const names = new Map<string, string>();
    for (const [text, notation] of this.#names) {
      if (notation !== JSON.stringify(text)) names.set(text, notation.replace(/^'/, ''));
    }
    for (const text of this.#ambiguous) names.set(JSON.stringify(text), JSON.stringify(text));
    return { values, names };
  }

  #collect(value: Value): void {
    if (typeof value !== 'object' || value === null) return;
    this.hasEdn ||= value instanceof EdnScalar || value instanceof EdnMap || value instanceof MarkedList;
    if (value instanceof EdnScalar) this.#values.set(value.notation, value.plain);
    else if (value instanceof EdnMap) {
      if (value.tag !== '') this.#names.set(`#${value.tag}`, `#${value.tag}`);
      for (const [name, item] of value.pairs) {
        this.#collectName(name);
        this.#collect(item);
      }
    } else {
      for (const item of isList(value) ? value : Object.values(value)) this.#collect(item);
    }
  }

  /** In a collision between map keys, the keyword gets the plain string, because keywords are field names. */
  #collectName(name: Value): void {
    const [text, notation] = [keyToString(name), notationOf(name)];
    const known = this.#names.get(text);
    if (known !== undefined && known !== notation) this.#ambiguous.add(text);
    if (known === undefined || notation.startsWith(':')) this.#names.set(text, notation);
  }

  #textOf(name: Value): string {
    const text = keyToString(name);
    if (!this.#ambiguous.has(text)) return text;
    const notation = notationOf(name);
    return notation.startsWith(':') ? text : notation;
  }

  /** Returns the plain scalars that converted values must not collide with. */
  #plainValues(events: readonly ForeignEvent[]): Set<Value> {
    const taken = new Set<Value>();
    const hasNumbers = [...this.#values.values()].some((plain) => typeof plain !== 'string');
    const take = (value: Value): void => {
      if (typeof value === 'string' || (hasNumbers && typeof value !== 'object')) taken.add(value);
      else if (value instanceof EdnMap) for (const [, item] of value.pairs) take(item);
      else if (typeof value === 'object' && value !== null && !(value instanceof EdnScalar)) {
        for (const item of Object.values(value)) take(item);
      }
    };
    for (const event of events) valuesIn(event).forEach(take);
    return taken;
  }
}

const notationOf = (name: Value): string => (name instanceof EdnScalar ? name.notation : formatEdn(name));

/** Returns whether an event returns a list of elements. A pair of scalars could also be a key and a value. */
function hasElements({ type, value }: ForeignEvent): boolean {
  if (type !== 'ok' || !Array.isArray(value)) return false;
  return value.length !== 2 || Array.isArray(value[1]);
}

/** Converts the step names of a transaction from keywords to strings in place, because copying would dominate import time. */
function nameSteps({ f, value }: ForeignEvent): void {
  if ((f !== 'txn' && !isNil(f)) || !isList(value)) return;
  for (const step of value) {
    if (!isList(step)) continue;
    const [name] = step;
    if (name instanceof EdnScalar && stepNames.has(name.plain)) (step as Value[])[0] = name.plain;
  }
}

/** Returns the key and the values of an event, excluding the names of transaction steps. */
function valuesIn({ f, key = null, value = null }: ForeignEvent): readonly Value[] {
  if ((f !== 'txn' && !isTransaction(value)) || !isList(value)) return [key, value];
  return [key, ...value.flatMap((step) => (isList(step) ? step.slice(1) : [step]))];
}
