import { EdnMap, MarkedList, markedList, OwnNotation, type Plain } from '../edn-data.js';
import type { Value } from '../event.js';
import { formatEdn } from '../format-edn.js';
import type { Notations } from '../operation.js';
import { stepNames } from '../steps.js';
import type { ForeignEvent } from './foreign-event.js';
import { isNemesis } from './nemesis/action.js';
import { nameOf, plainOf } from './plain-value.js';
import { nameSteps, valuesIn } from './transaction.js';

/** Operations whose numbers are amounts, for which 1.0 and 1 are equal; not if the numbers are elements. */
const ADDS_UP = /^(?:add|inc|dec|sub|transfer|deposit|withdraw)/;

/**
 * Makes the keys and values of a file the nearest JSON, for checkers: `:a` becomes `a`, `1.0` becomes 1, and names in maps
 * become texts. They stay equal only if Clojure's `=` calls them equal: if the clients of the file also have that JSON,
 * the value becomes the text of its own notation. `exact` of each event keeps what the file has.
 */
export function withFamiliarValues(events: readonly ForeignEvent[]): {
  readonly events: readonly ForeignEvent[];
  readonly notations?: Notations;
} {
  const ofClients = events.filter(({ process }) => !isNemesis(process));
  ofClients.forEach(nameSteps);
  const found = new FoundValues(ofClients);
  if (!found.hasOwn && ofClients.length === events.length) return { events };
  const converted = events.map((event): ForeignEvent => {
    const familiar = isNemesis(event.process) ? plainOf : found.familiar;
    const { key, value } = event;
    const isKeyExact = key === undefined || found.isJson(key);
    const isValueExact = value === undefined || found.isJson(value);
    return {
      ...event,
      ...(key !== undefined && { key: familiar(key) }),
      ...(value !== undefined && { value: familiar(value) }),
      ...(!(isKeyExact && isValueExact) && {
        exact: { ...(!isKeyExact && { key }), ...(!isValueExact && { value }) },
      }),
    };
  });
  return { events: converted, ...(found.hasOwn && { notations: found.notations() }) };
}

/** The data of a file's clients that JSON lacks, and the JSON that stands for each. */
class FoundValues {
  /** The JSON for each notation of a value. */
  readonly #values = new Map<string, Plain>();
  /** For each text that names an entry, the notation of the name. */
  readonly #names = new Map<string, string>();
  /** Texts that stand for several names. */
  readonly #ambiguous = new Set<string>();
  /** True if anything is not JSON. */
  hasOwn = false;

  constructor(events: readonly ForeignEvent[]) {
    for (const { key = null, value = null } of events) {
      this.#collect(key);
      this.#collect(value);
    }
    if (this.#values.size === 0) return;
    const addsUp =
      events.some(({ f }) => typeof f === 'string' && ADDS_UP.test(f)) && !events.some(hasElements);
    const taken = this.#plainValues(events);
    for (const [notation, plain] of this.#values) {
      let text = plain;
      if (!(addsUp && typeof plain !== 'string')) {
        if (taken.has(text)) text = notation;
        while (taken.has(text)) text = `'${text}`;
      }
      taken.add(text);
      this.#values.set(notation, text);
    }
  }

  /** Returns whether the JSON that stands for a value says all that the file does. */
  readonly isJson = (value: Value): boolean => {
    if (typeof value !== 'object' || value === null) return true;
    if (value instanceof OwnNotation || value instanceof MarkedList) return false;
    if (value instanceof EdnMap) {
      const isPlain = value.tag === '' && this.#ambiguous.size === 0;
      return isPlain && value.pairs.every(([name, item]) => typeof name === 'string' && this.isJson(item));
    }
    return (Array.isArray(value) ? (value as readonly Value[]) : Object.values(value)).every(this.isJson);
  };

  /** Returns the JSON that stands for a value. */
  readonly familiar = (value: Value): Value => {
    if (typeof value !== 'object' || value === null) return value;
    if (value instanceof OwnNotation) return this.#values.get(value.notation) ?? value.plain;
    if (value instanceof EdnMap) {
      const map = Object.fromEntries(
        value.pairs.map(([name, item]) => [this.#textOf(name), this.familiar(item)]),
      );
      return value.tag === '' ? map : { [`#${value.tag}`]: map };
    }
    if (!Array.isArray(value)) return value;
    const items = value as readonly Value[];
    // Most lists are long and hold only numbers, so they need no copy.
    if (!items.some((item) => typeof item === 'object' && item !== null)) return items;
    const own = Array.from(items, (item, index) =>
      index === 0 && item instanceof OwnNotation && stepNames.has(item.plain)
        ? item.plain
        : this.familiar(item),
    );
    if (own.every((item, index) => item === items[index])) return items;
    return value instanceof MarkedList ? markedList(value.mark, own) : own;
  };

  /** Returns the notations by the texts that stand for them. */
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
    this.hasOwn ||= value instanceof OwnNotation || value instanceof EdnMap || value instanceof MarkedList;
    if (value instanceof OwnNotation) this.#values.set(value.notation, value.plain);
    else if (value instanceof EdnMap) {
      if (value.tag !== '') this.#names.set(`#${value.tag}`, `#${value.tag}`);
      for (const [name, item] of value.pairs) {
        this.#collectName(name);
        this.#collect(item);
      }
    } else {
      for (const item of Array.isArray(value) ? (value as readonly Value[]) : Object.values(value)) {
        this.#collect(item);
      }
    }
  }

  /** Notes a name. A keyword gets its own text even if other names would get the same, because keywords name fields. */
  #collectName(name: Value): void {
    const [text, notation] = [nameOf(name), notationOf(name)];
    const known = this.#names.get(text);
    if (known !== undefined && known !== notation) this.#ambiguous.add(text);
    if (known === undefined || notation.startsWith(':')) this.#names.set(text, notation);
  }

  #textOf(name: Value): string {
    const text = nameOf(name);
    if (!this.#ambiguous.has(text)) return text;
    const notation = notationOf(name);
    return notation.startsWith(':') ? text : notation;
  }

  /** Returns the texts among the values, and numbers if any notation stands for one. */
  #plainValues(events: readonly ForeignEvent[]): Set<Value> {
    const taken = new Set<Value>();
    const hasNumbers = [...this.#values.values()].some((plain) => typeof plain !== 'string');
    const take = (value: Value): void => {
      if (typeof value === 'string' || (hasNumbers && typeof value !== 'object')) taken.add(value);
      else if (value instanceof EdnMap) for (const [, item] of value.pairs) take(item);
      else if (typeof value === 'object' && value !== null && !(value instanceof OwnNotation)) {
        for (const item of Object.values(value)) take(item);
      }
    };
    for (const event of events) valuesIn(event).forEach(take);
    return taken;
  }
}

/** Returns a text that only equal names share. */
const notationOf = (name: Value): string => (name instanceof OwnNotation ? name.notation : formatEdn(name));

/**
 * Returns whether an event's answer is a list of elements. A pair with a single value may also be a key and its value.
 */
function hasElements({ type, value }: ForeignEvent): boolean {
  if (type !== 'ok' || !Array.isArray(value)) return false;
  return value.length !== 2 || Array.isArray(value[1]);
}
