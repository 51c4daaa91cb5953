import type { Value } from '../../event.js';
import type { NemesisAction } from './action.js';
import {
  cured,
  curing,
  isKind,
  isOverOnceDone,
  kindIn,
  looking,
  running,
  starting,
  stopping,
  unspecific,
  wordsOf,
} from './vocabulary.js';

/** A fault begins. `isOver` is true if it also ends with this action. */
interface Beginning {
  readonly does: 'begin';
  readonly kind: string;
  /** Words that distinguish it from others of its kind: `storage` of `partition-storage`. */
  readonly about: readonly string[];
  readonly isOver: boolean;
}

/** One or several faults end. */
interface Ending {
  readonly does: 'end';
  /** Kinds of the faults that it ends. */
  readonly kinds: readonly string[];
  readonly about: readonly string[];
  /** True if it also ends faults that no other action of the file ends. */
  readonly isGeneral: boolean;
  /** Kind of the fault that the action itself is if there is nothing to end. A restart is an example. */
  readonly otherwise?: string;
}

/**
 * The meaning of an action. It is `unknown` also if the action changed nothing, or if it is uncertain whether it was
 * done.
 */
export type Meaning = Beginning | Ending | { readonly does: 'unknown' };

const unknown: Meaning = { does: 'unknown' };

/** Kind of a fault about which a file says only that it starts and stops. */
export const DISRUPTION = 'disruption';

/** Results that say that a nemesis did nothing, or that it does not know whether it did. */
const NOTHING_DONE =
  /^(?:no[- ]?target|not[- ]started|do(?:es|ing)? nothing|nothing|noop|no-op|skip|time(?:d|-|out)|fail|error|refused|indeterminate)|already disrupting/i;

/** Finds the meaning of a file's actions, each by its name, its result, and the other names in the file. */
export class Meanings {
  readonly #names: readonly (readonly string[])[];
  readonly #byName = new Map<string, Meaning | undefined>();

  constructor(actions: readonly NemesisAction[]) {
    this.#names = [...new Set(actions.map(({ name }) => name))].map(wordsOf);
  }

  of(action: NemesisAction): Meaning {
    const { name, result, error } = action;
    if (error || (typeof result === 'string' && NOTHING_DONE.test(result))) return unknown;
    if (!this.#byName.has(name)) this.#byName.set(name, this.#byWords(wordsOf(name)));
    return this.#byName.get(name) ?? this.#byResult(action);
  }

  /** Finds the meaning by the words of a name; returns undefined if they say too little, such as `start`. */
  #byWords(words: readonly string[]): Meaning | undefined {
    if (words.some((word) => looking.has(word))) return unknown;
    const kind = kindIn(words);
    const about = words.filter((word) => !isVerb(word) && !isKind(word) && !unspecific.has(word));
    const object = words.filter((word) => !isVerb(word));
    const verb = words.find(isVerb);
    if (verb === undefined || kind === 'file-corruption') {
      if (kind !== undefined) return begin(kind, about, words);
      return this.#hasCure(object) ? begin(customKind(object), about, words) : unknown;
    }
    if (kind !== undefined) return starting.has(verb) ? begin(kind, about, words) : end(verb, about, kind);
    if (object.length === 0 || object.every((word) => /^\d+$/.test(word))) {
      return starting.has(verb) || stopping.has(verb) ? undefined : end(verb, about);
    }
    const isOfProcess = object.every((word) => running.has(word)) || this.#isStoppedFirst(object);
    if (stopping.has(verb)) return isOfProcess ? begin('kill', about, words) : end(verb, about);
    if (!starting.has(verb) || isOfProcess || this.#isKilled(object)) return end(verb, about);
    return this.#has(stopping, object) ? begin(customKind(object), about, words) : unknown;
  }

  /** Finds the meaning of an action whose name says no more than `start` or `stop`, by its result. */
  #byResult({ name, result }: NemesisAction): Meaning {
    const words = wordsOf(name);
    const about = words.filter((word) => !isVerb(word));
    const said = wordsOf(textIn(result));
    const kind = kindIn(said);
    const isStart = words.some((word) => starting.has(word));
    if (kind !== undefined && (isStart || said.includes('stopped') || said.includes('killed'))) {
      return begin(kind, about, words);
    }
    if (!isStart) return end('stop', about);
    const isRestart = said.some((word) => cured.has(word)) || this.#isKilled([]);
    return isRestart ? end('start', about) : begin(DISRUPTION, about, words);
  }

  /**
   * Returns whether the file has an action that kills a process, has all these words in its name, and has no verb such
   * as `start`.
   */
  #isKilled(object: readonly string[]): boolean {
    return this.#names.some(
      (words) =>
        !words.some(isVerb) && kindIn(words) === 'kill' && object.every((word) => words.includes(word)),
    );
  }

  #isStoppedFirst(object: readonly string[]): boolean {
    const [first] = this.#names.filter(
      (words) =>
        words.some(isVerb) &&
        sameWords(
          words.filter((word) => !isVerb(word)),
          object,
        ),
    );
    return this.#has(starting, object) && (first?.some((word) => stopping.has(word)) ?? false);
  }

  /** Returns whether the file has a name with one of these verbs and exactly these other words. */
  #has(verbs: ReadonlySet<string>, object: readonly string[]): boolean {
    return this.#names.some(
      (words) =>
        words.some((word) => verbs.has(word)) &&
        sameWords(
          words.filter((word) => !isVerb(word)),
          object,
        ),
    );
  }

  /** Returns whether the file has an action that undoes one of these words, as `release-lock` undoes `hold-lock`. */
  #hasCure(object: readonly string[]): boolean {
    return this.#names.some((words) => {
      const undone = words.filter((word) => !isVerb(word) && !unspecific.has(word));
      const isCure = words.some((word) => curing.has(word) && !starting.has(word));
      return isCure && undone.length > 0 && undone.every((word) => object.includes(word));
    });
  }
}

const isVerb = (word: string): boolean => starting.has(word) || stopping.has(word) || curing.has(word);

const sameWords = (a: readonly string[], b: readonly string[]): boolean => a.join(' ') === b.join(' ');

/** Returns the name of a fault whose kind splitbrain does not know. */
const customKind = (object: readonly string[]): string => object.join('-');

function begin(kind: string, about: readonly string[], words: readonly string[]): Beginning {
  return { does: 'begin', kind, about, isOver: isOverOnceDone(kind, words) };
}

function end(verb: string, about: readonly string[], kind?: string): Ending {
  const { kinds, isGeneral } = curing.get(verb) ?? { kinds: [], isGeneral: true };
  if (kind !== undefined) return { does: 'end', kinds: [kind], about, isGeneral: false };
  const isOfProcess = about.every((word) => running.has(word));
  const otherwise =
    starting.has(verb) || !isOfProcess ? undefined : kinds.find((kind) => isDoneAtOnce.has(kind));
  return { does: 'end', kinds, about, isGeneral, ...(otherwise !== undefined && { otherwise }) };
}

/**
 * Kinds whose end can be a fault in itself: to restart a node that runs, or to add one to a cluster that lacks none.
 */
const isDoneAtOnce: ReadonlySet<string> = new Set(['kill', 'members']);

/** Returns the texts in a value, except for the names in maps, which are mostly nodes. */
function textIn(value: Value, depth = 0): string {
  if (typeof value === 'string') return value.slice(0, MAX_READ);
  if (typeof value !== 'object' || value === null || depth === MAX_NESTED) return '';
  const items = Array.isArray(value) ? (value as readonly Value[]) : Object.values(value);
  return items.map((item) => textIn(item, depth + 1)).join(' ');
}

/** Maximum number of characters of a text, and of levels of a result, that are searched for words. */
const MAX_READ = 1_000;
const MAX_NESTED = 5;
